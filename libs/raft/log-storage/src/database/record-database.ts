import type { LogOperation } from './log-database.ts';

/** Keys are compared as bytes. */
export interface KeyRange {
  readonly gt?: Buffer;
  readonly gte?: Buffer;
  readonly lt?: Buffer;
  readonly lte?: Buffer;
  readonly limit?: number;
  readonly reverse?: boolean;
}

/** The part of LevelDB that the records of a log need. */
export interface RecordDatabase {
  iterator(range: KeyRange): AsyncIterable<[Buffer, Buffer]>;
  keys(range: KeyRange): AsyncIterable<Buffer>;
  /** Writes everything or nothing. */
  batch(operations: LogOperation[], options: { readonly sync: boolean }): Promise<void>;
  close(): Promise<void>;
}
