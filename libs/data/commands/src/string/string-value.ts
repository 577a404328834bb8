import { chunkBytes, ChunkedString, decodeString, stringBytesMax } from '@kiwi/datatypes';
import type { ByteTarget, EncodedString, ReadonlyChunkedString } from '@kiwi/datatypes';
import type { Database, ReadonlyValue } from '@kiwi/keyspace';
import { CommandError, wrongType } from '../table/command-error.ts';
import type { CommandContext } from '../table/command.ts';

/**
 * A longer string becomes a `ChunkedString` when it is changed in place. Copying a shorter one
 * takes only a microsecond or two.
 */
export const plainStringBytesMax = 16 * 1024;

const stringTooLong = new CommandError(
  'ERR string exceeds maximum allowed size (proto-max-bulk-len)',
);

/**
 * A string in any representation: plain, as a number if it is the decimal form of one, or in chunks
 * after a change in place.
 */
export type StoredString = EncodedString | ReadonlyChunkedString;

/** Whether a value is a string. */
export function isString(value: ReadonlyValue): value is StoredString {
  return typeof value !== 'object' || value.type === 'string';
}

/** The bytes of a string. A string in chunks is copied. */
export function textOf(value: StoredString): string {
  return typeof value === 'object' ? value.toString() : decodeString(value);
}

/** The length of a string in bytes, or 0 when it does not exist. */
export function bytesOf(value: StoredString | undefined): number {
  if (value === undefined) return 0;
  return typeof value === 'number' ? String(value).length : value.length;
}

/**
 * The string at a key, or undefined when the key does not exist. Throws WRONGTYPE for another type.
 */
export function storedStringAt(db: Database, key: string): StoredString | undefined {
  const value = db.lookup(key);
  if (value !== undefined && !isString(value)) throw wrongType;
  return value;
}

/** Works like {@link storedStringAt}, converted to bytes. */
export function stringAt(db: Database, key: string): string | undefined {
  const value = storedStringAt(db, key);
  return value === undefined ? undefined : textOf(value);
}

/** The chunked string at a key, for writing. The caller knows that the key holds one. */
export function chunkedAt(db: Database, key: string): ChunkedString {
  return db.lookupForWrite(key) as ChunkedString;
}

/** Throws when a string of this length is too long. */
export function checkStringBytes(bytes: number): void {
  if (bytes > stringBytesMax) throw stringTooLong;
}

/** About the memory of a string of this length, if so many of its bytes are not in gaps. */
export function chunkedBytes(length: number, filledBytes: number): number {
  return (12 * length + (chunkBytes + 400) * filledBytes) / chunkBytes;
}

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

  /**
   * @param old the current value. It is padded with zeros to at least `bytesMin`.
   * @param chunks how many chunks the command writes to. Each may be a gap so far.
   */
  constructor(
    { db, room }: CommandContext,
    key: string,
    old: StoredString | undefined,
    bytesMin: number,
    chunks: number,
  ) {
    this.#db = db;
    this.#key = key;
    const oldLength = bytesOf(old);
    this.length = Math.max(oldLength, bytesMin);
    this.hasChanged = this.length > oldLength;
    const growth = this.length - oldLength;
    if (this.length > plainStringBytesMax) {
      room?.reserve(db, key, chunkedBytes(growth, Math.min(this.length, chunks * chunkBytes)));
    } else if (growth > 0) room?.reserve(db, key, growth);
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
