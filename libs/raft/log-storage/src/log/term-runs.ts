import type { LogIndex, Term } from '@kiwi/raft-core';

/**
 * Consecutive entries of one term, identified by the first index. A run extends to the next one or
 * to the end of the log.
 */
export interface TermRun {
  readonly term: Term;
  readonly firstIndex: LogIndex;
}

/** The terms of all stored entries, as runs. A few records replace a scan of the log. */
export class TermRuns {
  #runs: TermRun[];

  constructor(runs: readonly TermRun[] = []) {
    this.#runs = [...runs];
  }

  /** The term of the last run, or 0 without runs. */
  get lastTerm(): Term {
    return this.#runs.at(-1)?.term ?? 0;
  }

  /** Adds the next entry. Returns the run that it begins, or null when it continues one. */
  append(index: LogIndex, term: Term): TermRun | null {
    if (this.#runs.length > 0 && this.lastTerm === term) return null;
    const run = { term, firstIndex: index };
    this.#runs.push(run);
    return run;
  }

  /** Removes the entries from `index` on. Returns the removed runs. */
  truncate(index: LogIndex): readonly TermRun[] {
    const removed = this.#runs.filter((run) => run.firstIndex >= index);
    if (removed.length > 0) this.#runs = this.#runs.filter((run) => run.firstIndex < index);
    return removed;
  }

  /**
   * Removes the entries up to `index` of a log that ends at `lastIndex`. Returns the removed runs.
   */
  compact(index: LogIndex, lastIndex: LogIndex): readonly TermRun[] {
    const runs = this.#runs;
    const ends = (i: number) => (runs[i + 1]?.firstIndex ?? lastIndex + 1) - 1;
    const removed = runs.filter((_, i) => ends(i) <= index);
    // The rest of a run begins after `index`. If these entries are truncated, nothing of the run is
    // left.
    this.#runs = runs
      .filter((_, i) => ends(i) > index)
      .map(({ term, firstIndex }) => ({ term, firstIndex: Math.max(firstIndex, index + 1) }));
    return removed;
  }

  /** The first index of each term in a log that begins at `firstIndex`, in ascending order. */
  list(firstIndex: LogIndex): readonly TermRun[] {
    return this.#runs.map((run) => ({
      term: run.term,
      firstIndex: Math.max(run.firstIndex, firstIndex),
    }));
  }
}
