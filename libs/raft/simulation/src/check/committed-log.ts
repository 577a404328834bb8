import type { Entry, LogIndex, SnapshotMeta, Term } from '@kiwi/raft-core';
import type { LogView } from '../disk/log-image.ts';

/**
 * The reference log: every entry that any node has ever reported as committed. It only grows, and
 * all nodes are compared with it.
 */
export class CommittedLog {
  readonly #entries: Entry[] = [];
  #firstIndex: LogIndex = 1;
  /**
   * `reachedAt[k]`: a node of `term` had reported entries up to `index` as committed. Ascending in
   * both.
   */
  readonly #reached: { readonly term: Term; index: LogIndex }[] = [];

  get lastIndex(): LogIndex {
    return this.#firstIndex + this.#entries.length - 1;
  }

  entry(index: LogIndex): Entry | null {
    return this.#entries[index - this.#firstIndex] ?? null;
  }

  /** The term at `index` of a node's log. Compacted entries were committed. */
  termIn(log: LogView, index: LogIndex): Term | undefined {
    return log.termAt(index) ?? (index < log.firstIndex ? this.entry(index)?.term : undefined);
  }

  /** The log of an aged cluster begins with the last entry of its first snapshot. */
  beginWith({ index, term }: SnapshotMeta): void {
    this.#firstIndex = index;
    this.append({ index, term, kind: 'noop', data: new Uint8Array(0) }, term);
  }

  append(entry: Entry, committerTerm: Term): void {
    this.#entries.push(entry);
    const last = this.#reached.at(-1);
    if (last !== undefined && last.term >= committerTerm) last.index = entry.index;
    else this.#reached.push({ term: committerTerm, index: entry.index });
  }

  /** Whether a node of `term` or earlier had reported the entry at `index` as committed. */
  isCommittedBy(term: Term, index: LogIndex): boolean {
    return index <= this.lastIndexBefore(term + 1);
  }

  /** The highest index committed in an earlier term; 0 if there is none. */
  lastIndexBefore(term: Term): LogIndex {
    for (let at = this.#reached.length - 1; at >= 0; at -= 1) {
      const reached = this.#reached[at];
      if (reached !== undefined && reached.term < term) return reached.index;
    }
    return 0;
  }
}
