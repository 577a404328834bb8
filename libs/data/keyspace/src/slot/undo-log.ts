import type { Latin1Buffer } from '../arena/latin1-buffer.ts';
import type { Entries } from './entries.ts';
import { changedFlag, hasFlag } from './entry.ts';

/** An entry in one of several arenas. */
export type EntryVisitor = (entries: Entries, slab: number, at: number) => void;

/**
 * The entries of a part that changed since a cut, as they were. The part marks their successors and
 * its new entries with `changedFlag`. So the cut sees these copies and the unmarked entries.
 */
export class UndoLog {
  /** Whether it holds all entries of the cut, so that the part's own no longer count. */
  isComplete = false;
  readonly #copies: Entries;
  /** Slab and offset of each copy. */
  readonly #kept: number[] = [];

  constructor(copies: Entries) {
    this.#copies = copies;
  }

  /** Must be called before an entry changes or is removed. */
  keep(entries: Entries, slab: number, at: number): void {
    const bytes = entries.bytes[slab] as Latin1Buffer;
    if (this.isComplete || hasFlag(bytes, at, changedFlag)) return;
    const offset = this.#copies.copyFrom(entries, slab, at);
    this.#kept.push(this.#copies.head.number, offset);
    bytes[at] = (bytes[at] as number) | changedFlag;
  }

  forEach(visit: EntryVisitor): void {
    const kept = this.#kept;
    for (let i = 0; i < kept.length; i += 2) {
      visit(this.#copies, kept[i] as number, kept[i + 1] as number);
    }
  }
}
