import type { LackingData } from '@kiwi/commands';
import type { RdbRecord } from '@kiwi/rdb';

/** A key that the source no longer has. */
export interface Deletion {
  readonly kind: 'deletion';
  readonly database: number;
  readonly key: string;
}

/** Data of the source that could not be read. */
export interface Omission {
  readonly kind: 'omission';
  readonly reason: string;
  /** The name under which the summary lists it. */
  readonly name: string;
}

/** A sentence about something that is left out although it is no data of the user. */
export interface Note {
  readonly kind: 'note';
  readonly text: string;
}

/** Data of a type that Kiwi lacks, which an append-only file holds at its end. */
export interface Lacking extends LackingData {
  readonly kind: 'lacking';
}

export type ImportRecord = RdbRecord | Lacking | Deletion | Omission | Note;

/** Data to import. Every source gives it in the form of an RDB file. */
export interface ImportSource {
  /** Each batch must be read to its end before the next. */
  readonly batches: AsyncIterable<Iterable<ImportRecord>>;
  /** Whether another import can continue after the `offset` of a key. */
  readonly canResume?: boolean;
  /** Says for people how far the source was read. */
  progress(): string;
  /** Ends a source that has no end of its own. Returns false if its data would be incomplete. */
  finish?(): boolean;
  close?(): void;
}
