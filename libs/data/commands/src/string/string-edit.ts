import { chunkBytes, ChunkedString, copyString, sliceOf, writeText } from '@kiwi/datatypes';
import type { ByteString, ByteTarget, Latin1Buffer } from '@kiwi/datatypes';
import { StringBytes } from '@kiwi/keyspace';
import type { Database } from '@kiwi/keyspace';
import type { CommandContext } from '../table/command-context.ts';
import { chunkedAt, chunkedBytes, plainStringBytesMax } from './string-value.ts';

/** Buffer for changing short strings, one at a time. */
const scratch = Buffer.alloc(plainStringBytesMax) as Latin1Buffer;

/**
 * Changes bytes of the string at a key, in place unless a short string grows. Create it only after
 * all checks, and call `finish` before any other use of the keyspace. The key keeps its deadline.
 */
export class StringEdit implements ByteTarget {
  /** Length of the string in bytes. */
  readonly length: number;
  /** Whether the string has grown, or `setByte` has changed a byte. */
  hasChanged: boolean;
  readonly #db: Database;
  readonly #key: string;
  readonly #chunked: ChunkedString | null = null;
  /** Where a short string lies. */
  readonly #bytes = scratch;
  readonly #from: number = 0;
  readonly #isInPlace: boolean = false;

  /**
   * @param old what `byteStringAt` has just returned. It is padded with zeros to `bytesMin`.
   * @param chunks how many chunks the command writes to. Each may be a gap so far.
   */
  constructor(
    { db, capacity }: CommandContext,
    key: string,
    old: ByteString,
    bytesMin: number,
    chunks: number,
  ) {
    this.#db = db;
    this.#key = key;
    this.length = Math.max(old.length, bytesMin);
    const growth = this.length - old.length;
    this.hasChanged = growth > 0;
    if (old instanceof StringBytes && growth === 0) {
      ({ bytes: this.#bytes, from: this.#from } = db.overwriteBytes(key));
      this.#isInPlace = true;
      return;
    }
    this.#isInPlace = old instanceof ChunkedString;
    // Reserving uses the keyspace, so the old bytes are copied before it.
    let text = '';
    if (this.length > plainStringBytesMax) {
      if (!this.#isInPlace) text = sliceOf(old, 0, old.length);
      capacity?.reserve(db, key, chunkedBytes(growth, Math.min(this.length, chunks * chunkBytes)));
    } else {
      copyString(old, 0, this.length, scratch, 0);
      if (growth > 0) capacity?.reserve(db, key, growth);
      if (!this.#isInPlace) return;
    }
    this.#chunked = this.#isInPlace ? chunkedAt(db, key) : new ChunkedString(text);
    this.#chunked.growTo(bytesMin);
  }

  /** Returns 0 past the end. */
  byteAt(index: number): number {
    if (this.#chunked !== null) return this.#chunked.byteAt(index);
    return index < this.length ? (this.#bytes[this.#from + index] as number) : 0;
  }

  /** Changes a byte before the end. */
  setByte(index: number, value: number): void {
    if (this.byteAt(index) !== value) this.hasChanged = true;
    if (this.#chunked === null) this.#bytes[this.#from + index] = value;
    else this.#chunked.setByte(index, value);
  }

  /** Overwrites bytes before the end. */
  write(offset: number, text: string): void {
    if (this.#chunked === null) writeText(this.#bytes, this.#from + offset, text);
    else this.#chunked.write(offset, text);
  }

  /** Stores the string at its key. */
  finish(): void {
    if (this.#isInPlace) return;
    this.#db.putKeepingTtl(this.#key, this.#chunked ?? scratch.latin1Slice(0, this.length));
  }
}
