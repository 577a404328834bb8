import { chunkBytes, decodeString, stringBytesMax } from '@kiwi/datatypes';
import type {
  ByteString,
  ChunkedString,
  EncodedString,
  ReadonlyChunkedString,
} from '@kiwi/datatypes';
import { StringBytes } from '@kiwi/keyspace';
import type { Database, ReadonlyValue } from '@kiwi/keyspace';
import { CommandError, wrongType } from '../table/command-error.ts';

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

/** A value as a string, without a copy. Throws WRONGTYPE for another type. */
export function asByteString(value: ReadonlyValue): string | ReadonlyChunkedString {
  if (!isString(value)) throw wrongType;
  return typeof value === 'object' ? value : decodeString(value);
}

/**
 * Works like {@link storedStringAt}, but copies nothing. So the result is valid only until the next
 * use of the keyspace.
 */
export function byteStringAt(db: Database, key: string): ByteString | undefined {
  const value = db.lookupBytes(key);
  return value === undefined || value instanceof StringBytes ? value : asByteString(value);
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
