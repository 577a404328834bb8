import { allocate, compareBytes, noBytes, writeText } from './bytes.ts';
import type { Latin1Buffer } from './bytes.ts';

/** A record whose value is `bytes[from, to)`. It is valid until the next call on the store. */
export interface StoredRecord {
  readonly place: number;
  /** Each access builds the string. */
  readonly key: string;
  readonly bytes: Latin1Buffer;
  readonly from: number;
  readonly to: number;
}

/** The room for a value. The caller fills all of it before the next call on the store. */
export interface CommandCapacity {
  readonly bytes: Latin1Buffer;
  readonly from: number;
}

/** A record somewhere in memory. Its key is `bytes[keyFrom, from)`, and the value follows it. */
export class RecordView implements StoredRecord {
  place = -Infinity;
  bytes = noBytes;
  keyFrom = 0;
  from = 0;
  to = 0;
  isTombstone = false;
  /** The fingerprint if it is known already, and otherwise -1. */
  fingerprint = -1;

  get key(): string {
    return this.bytes.latin1Slice(this.keyFrom, this.from);
  }

  get keyLength(): number {
    return this.from - this.keyFrom;
  }
}

/** A point in the order of records. It shares their class, so that one function compares both. */
export type Position = Readonly<RecordView>;

export const beforeAll: Position = new RecordView();

export function positionOf(place: number, key: string): Position {
  const position = new RecordView();
  position.place = place;
  if (key === '') return position;
  position.bytes = Buffer.from(key, 'latin1') as Latin1Buffer;
  position.from = position.to = key.length;
  return position;
}

/** Like `positionOf`, but with memory of its own, for a position that lives long. */
export function lastingPosition(place: number, key: string): Position {
  return new Probe(key.length).at(place, key);
}

/** Turns the arguments of one call after the other into a position, without allocating. */
export class Probe {
  readonly #position = new RecordView();
  readonly #bytes: Latin1Buffer;
  /** The key in those bytes. A write often follows a lookup of its key. */
  #key = '';

  constructor(keyBytes = 1024) {
    this.#bytes = keyBytes === 0 ? noBytes : allocate(keyBytes);
  }

  /** @throws RangeError if the place is NaN, which has no order */
  at(place: number, key: string): Position {
    if (Number.isNaN(place)) throw new RangeError('The place of a record must be a number.');
    if (key.length > this.#bytes.length) return positionOf(place, key);
    const position = this.#position;
    position.place = place;
    position.bytes = this.#bytes;
    position.from = position.to = key.length;
    if (key !== this.#key) writeText(this.#bytes, 0, (this.#key = key));
    return position;
  }
}

/** Orders by place, then by key. */
export function compare(a: Position, b: Position): number {
  if (a.place !== b.place) return a.place < b.place ? -1 : 1;
  return compareBytes(a.bytes, a.keyFrom, a.from, b.bytes, b.keyFrom, b.from);
}
