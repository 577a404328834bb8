import type { LogIndex, Term } from './types.ts';

/** The first index of a term in the log. */
export interface TermSpan {
  readonly term: Term;
  readonly firstIndex: LogIndex;
}

/**
 * The terms of all log entries, as one record per term. Terms never decrease along a log, so a few
 * records cover any number of entries, including those no longer in memory.
 */
export class TermSpans {
  #runs: TermSpan[];

  constructor(runs: readonly TermSpan[] = []) {
    this.#runs = [...runs];
  }

  /** Whether terms and indexes rise from each span to the next. */
  get isRising(): boolean {
    return this.#runs.slice(1).every(({ term, firstIndex }, i) => {
      const before = this.#runs[i] as TermSpan;
      return before.term < term && before.firstIndex < firstIndex;
    });
  }

  /** The term of the last span, or 0 without spans. */
  get lastTerm(): Term {
    return this.#runs[this.#runs.length - 1]?.term ?? 0;
  }

  /**
   * The term of an index that is not before the first span, or 0. The caller knows that the log
   * contains the index.
   */
  termOf(index: LogIndex): Term {
    const runs = this.#runs;
    // Nearly all queries are about the newest span.
    let low = 0;
    let high = runs.length - 1;
    const last = runs[high];
    if (last !== undefined && index >= last.firstIndex) return last.term;
    while (low < high) {
      const middle = (low + high + 1) >> 1;
      const run = runs[middle];
      if (run !== undefined && run.firstIndex <= index) low = middle;
      else high = middle - 1;
    }
    const run = runs[low];
    return run !== undefined && run.firstIndex <= index ? run.term : 0;
  }

  /** Adds the next entry. Returns the span that it begins, or null when it continues one. */
  append(index: LogIndex, term: Term): TermSpan | null {
    if (this.#runs.length > 0 && this.lastTerm === term) return null;
    const run = { term, firstIndex: index };
    this.#runs.push(run);
    return run;
  }

  /** Removes the entries from `index` on. Returns the removed spans. */
  truncate(index: LogIndex): readonly TermSpan[] {
    const removed = this.#runs.filter((run) => run.firstIndex >= index);
    if (removed.length > 0) this.#runs = this.#runs.filter((run) => run.firstIndex < index);
    return removed;
  }

  /**
   * Removes the entries up to `index` of a log that ends at `lastIndex`. Returns the removed spans.
   */
  compact(index: LogIndex, lastIndex: LogIndex): readonly TermSpan[] {
    const runs = this.#runs;
    const ends = (i: number) => (runs[i + 1]?.firstIndex ?? lastIndex + 1) - 1;
    const removed = runs.filter((_, i) => ends(i) <= index);
    // The rest of a span begins after `index`. If these entries are truncated, nothing of the span
    // is left.
    this.#runs = runs
      .filter((_, i) => ends(i) > index)
      .map(({ term, firstIndex }) => ({ term, firstIndex: Math.max(firstIndex, index + 1) }));
    return removed;
  }

  /** The first index of each term in a log that begins at `firstIndex`, in ascending order. */
  list(firstIndex: LogIndex): readonly TermSpan[] {
    return this.#runs.map((run) => ({
      term: run.term,
      firstIndex: Math.max(run.firstIndex, firstIndex),
    }));
  }
}
