import type { RdbRecord } from '@kiwi/rdb';

/** A key that the source no longer has. */
export interface Deletion {
  readonly kind: 'deletion';
  readonly database: number;
  readonly key: string;
}

export type ImportRecord = RdbRecord | Deletion;

/** Data to import. Every source gives it in the form of an RDB file. */
export interface ImportSource {
  /** Each batch must be read to its end before the next. */
  readonly batches: AsyncIterable<Iterable<ImportRecord>>;
  /** Whether another import can continue after the `offset` of a key. */
  readonly canResume?: boolean;
  /** How far it was read, for people. */
  progress(): string;
  /** Ends a source that has no end of its own. Returns false if its data would be incomplete. */
  finish?(): boolean;
  close?(): void;
}
