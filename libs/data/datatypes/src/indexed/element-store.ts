import type { Latin1Buffer } from '../string/byte-strings.ts';

/** The kinds of records of one value. Stores depend on these numbers. */
export const areas = {
  /** The figures of the value, and the roots of its trees. */
  header: 0,
  /** The nodes of the tree of members, or of a hash's parts. */
  order: 1,
  /** The nodes of the tree of a hash's deadlines. */
  deadlines: 2,
  /** One record for each element, at the cursor of its name. */
  names: 3,
  /** The long values of fields, likewise. */
  longTexts: 4,
} as const;

export type Area = (typeof areas)[keyof typeof areas];

/** The content `bytes[from, to)` of a record. It is valid until the next call on the store. */
export interface RecordBytes {
  readonly bytes: Latin1Buffer;
  readonly from: number;
  readonly to: number;
}

/** A decoded record in memory. */
export interface Piece {
  /** Its memory. */
  readonly contentBytes: number;
  /** Brings its record up to date. */
  write(): void;
  /** The store no longer keeps it, so its owner must let go of it. */
  unload(): void;
}

/** The element that was last asked for or changed. The store may drop it at any time. */
export interface RecentElement {
  last: {
    readonly index: object;
    readonly name: string;
    readonly entry: unknown;
    /** The cursor of the name, or -1. Hashing a long name is a large part of a write. */
    readonly cursor: number;
  } | null;
}

/**
 * The records of one value, and a cache of its pieces. Within an area, the records are ordered by a
 * number below 2^32, and then by key.
 */
export interface ElementStore {
  /** All values share it, so that together they keep one element beside their pieces at most. */
  readonly recent: RecentElement;
  get(area: Area, number: number, key: string): RecordBytes | null;
  /** @param formerBytes the size of a large record that goes, so that the store frees it soon */
  put(area: Area, number: number, key: string, content: RecordBytes, formerBytes?: number): void;
  delete(area: Area, number: number, key: string, formerBytes?: number): void;
  /** Visits the records from a number on while `visit` is true. It must not call the store. */
  scan(
    area: Area,
    from: number,
    visit: (number: number, key: string, content: RecordBytes) => boolean,
  ): void;
  /** The error for a record that must exist. */
  missing(what: string): unknown;

  /** Begins to keep a piece. */
  keep(piece: Piece, isChanged: boolean): void;
  /** A piece that is kept was used. Call it after a change, not before. */
  use(piece: Piece, isChanged: boolean): void;
  /** Stops keeping a piece, without writing it. */
  forget(piece: Piece): void;
  /** Writes a piece if it has changed, and unloads it. */
  release(piece: Piece): void;
  /** Releases any pieces of any value, if they take too much memory. No other method does. */
  makeRoom(): void;
}
