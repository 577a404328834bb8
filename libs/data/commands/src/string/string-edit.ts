import { ChunkedString } from '@kiwi/datatypes';
import type { ByteTarget } from '@kiwi/datatypes';
import type { Database } from '@kiwi/keyspace';
import { bytesOf, chunkedAt, plainStringBytesMax, textOf } from './string-value.ts';
import type { StoredString } from './string-value.ts';

/** Buffer for changing short strings, one at a time. */
const scratch = Buffer.alloc(plainStringBytesMax);

/**
 * Changes bytes of the string at a key. A long string is changed in place, a short one is copied.
 * Create it only after all checks, and call `finish` within the same command. The key keeps its
 * deadline.
 */
export class StringEdit implements ByteTarget {
  /** Length of the string in bytes. */
  readonly length: number;
  /** Whether the string has grown, or `setByte` has changed a byte. */
  hasChanged: boolean;
  readonly #db: Database;
  readonly #key: string;
  readonly #chunked: ChunkedString | null;
  readonly #isNew: boolean;

  /** `old` is the current value. It is padded with zeros to at least `bytesMin`. */
  constructor(db: Database, key: string, old: StoredString | undefined, bytesMin: number) {
    this.#db = db;
    this.#key = key;
    const oldLength = bytesOf(old);
    this.length = Math.max(oldLength, bytesMin);
    this.hasChanged = this.length > oldLength;
    this.#isNew = typeof old !== 'object';
    if (typeof old === 'object') {
      this.#chunked = chunkedAt(db, key);
      this.#chunked.growTo(bytesMin);
    } else if (this.length > plainStringBytesMax) {
      this.#chunked = new ChunkedString(textOf(old ?? ''));
      this.#chunked.growTo(bytesMin);
    } else {
      this.#chunked = null;
      scratch.write(textOf(old ?? ''), 0, 'latin1');
      scratch.fill(0, oldLength, this.length);
    }
  }

  /** Returns 0 past the end. */
  byteAt(index: number): number {
    if (this.#chunked !== null) return this.#chunked.byteAt(index);
    return index < this.length ? (scratch[index] as number) : 0;
  }

  /** Changes a byte before the end. */
  setByte(index: number, value: number): void {
    if (this.byteAt(index) !== value) this.hasChanged = true;
    if (this.#chunked === null) scratch[index] = value;
    else this.#chunked.setByte(index, value);
  }

  /** Overwrites bytes before the end. */
  write(offset: number, text: string): void {
    if (this.#chunked === null) scratch.write(text, offset, 'latin1');
    else this.#chunked.write(offset, text);
  }

  /** Stores the string at its key. */
  finish(): void {
    if (!this.#isNew) return;
    this.#db.putKeepingTtl(this.#key, this.#chunked ?? scratch.toString('latin1', 0, this.length));
  }
}
