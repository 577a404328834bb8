import type { IndexDefinition } from '../definition/index-definition.ts';

/** Keys that count nowhere: neither in results, nor in totals, statistics or expansions. */
export interface HiddenKeys {
  /** Such as keys that are due. They need not be in the index. */
  readonly keys?: Iterable<string>;
  /** Hides whole slots. It costs a walk over all documents, so give it only while slots move. */
  readonly isSlotHidden?: (slot: number) => boolean;
}

/** One version of an index, without the hidden keys. Later updates do not change it. */
export interface IndexView {
  readonly definition: IndexDefinition;
  /** The number of documents. */
  readonly size: number;
  /** The number of keys that cannot be indexed. */
  readonly failures: number;
  /** Whether the view sees the key, and no update of it has ended since the pin. */
  isUnchanged(key: string): boolean;
  /** Lets the index drop what only this view sees. A second call does nothing. */
  release(): void;
}
