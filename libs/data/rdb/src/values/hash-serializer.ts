import { fieldDeadlineMax, HashValue } from '@kiwi/datatypes';
import type { ReadonlyHashValue } from '@kiwi/datatypes';
import { readListpack, writeListpack } from '../packed/listpack.ts';
import { readZiplist, readZipmap } from '../packed/ziplist.ts';
import { MalformedPayload } from '../primitives/rdb-reader.ts';
import type { RdbReader } from '../primitives/rdb-reader.ts';
import type { RdbWriter } from '../primitives/rdb-writer.ts';
import { listpackElementBytesMax, listpackEntriesMax, rdbTypes } from './rdb-types.ts';

/**
 * Writes the type and the hash. A hash with field deadlines needs a type that only Redis 7.4 and
 * later know.
 */
export function writeHash(writer: RdbWriter, hash: ReadonlyHashValue): void {
  if (hash.expiring === 0 && isSmall(hash)) return writeSmall(writer, hash);
  const write = beginHash(writer, hash);
  hash.forEach((value, field) => write(writer, field, value));
}

/** Writes what precedes the fields of a large hash. Returns the function that writes each. */
export function beginHash(
  head: RdbWriter,
  hash: ReadonlyHashValue,
): (writer: RdbWriter, field: string, value: string) => void {
  const { firstDeadline: firstMs, expiring } = hash;
  head.type(expiring > 0 ? rdbTypes.hashWithDeadlines : rdbTypes.hash);
  if (expiring > 0) head.uint64(BigInt(firstMs));
  head.size(hash.size);
  return (writer, field, value) => {
    // Deadlines are relative to the earliest one minus 1; 0 means none.
    if (expiring > 0) writer.size((hash.deadlineOf(field) ?? firstMs - 1) - firstMs + 1);
    writer.string(field);
    writer.string(value);
  };
}

function isSmall({ peaks }: ReadonlyHashValue): boolean {
  return peaks.entries <= listpackEntriesMax && peaks.elementBytes <= listpackElementBytesMax;
}

function writeSmall(writer: RdbWriter, hash: ReadonlyHashValue): void {
  const elements: string[] = [];
  hash.forEach((value, field) => elements.push(field, value));
  writer.type(rdbTypes.hashListpack);
  writer.string(writeListpack(elements));
}

export function readHash(reader: RdbReader): HashValue {
  const hash = new HashValue();
  const count = reader.count();
  for (let i = 0; i < count; i++) addField(hash, reader.string(), reader.string());
  return hash;
}

export function readHashListpack(reader: RdbReader): HashValue {
  return hashOf(readListpack(reader.string(), reader));
}

/** The encoding before Redis 7.0. */
export function readHashZiplist(reader: RdbReader): HashValue {
  return hashOf(readZiplist(reader.string(), reader));
}

/** The encoding before Redis 2.6. */
export function readHashZipmap(reader: RdbReader): HashValue {
  return hashOf(readZipmap(reader.string(), reader));
}

/** `items` are alternating fields and values. */
function hashOf(items: readonly string[]): HashValue {
  const hash = new HashValue();
  for (let i = 0; i < items.length; i += 2) addField(hash, items[i], items[i + 1]);
  return notEmpty(hash);
}

export function readHashWithDeadlines(reader: RdbReader): HashValue {
  const hash = new HashValue();
  const firstMs = reader.uint64();
  const count = reader.count();
  for (let i = 0; i < count; i++) {
    const distance = reader.bigSize();
    const field = reader.string();
    addField(hash, field, reader.string());
    if (distance > 0n) setDeadline(hash, field, firstMs + distance - 1n);
  }
  return hash;
}

/** The encoding of Valkey 9. A field without a deadline has -1. */
export function readHashWithAbsoluteDeadlines(reader: RdbReader): HashValue {
  const hash = new HashValue();
  const count = reader.count();
  for (let i = 0; i < count; i++) {
    const field = reader.string();
    addField(hash, field, reader.string());
    const deadlineMs = reader.int64();
    if (deadlineMs !== -1n) setDeadline(hash, field, deadlineMs);
  }
  return hash;
}

export function readHashListpackWithDeadlines(reader: RdbReader): HashValue {
  const hash = new HashValue();
  // Skip the earliest deadline. The listpack contains it as well.
  reader.uint64();
  const elements = readListpack(reader.string(), reader);
  for (let i = 0; i < elements.length; i += 3) {
    const deadline = elements[i + 2] ?? '';
    if (!/^\d{1,20}$/.test(deadline)) throw new MalformedPayload('a deadline is not a number');
    addField(hash, elements[i], elements[i + 1]);
    if (deadline !== '0') setDeadline(hash, elements[i] as string, BigInt(deadline));
  }
  return notEmpty(hash);
}

export function addField(hash: HashValue, field?: string, value?: string): void {
  if (field === undefined || value === undefined) throw new MalformedPayload('a value is missing');
  if (!hash.set(field, value)) throw new MalformedPayload('a field comes twice');
}

function setDeadline(hash: HashValue, field: string, deadlineMs: bigint): void {
  if (deadlineMs < 1n || deadlineMs > fieldDeadlineMax) {
    throw new MalformedPayload('a deadline is out of range');
  }
  hash.setDeadline(field, Number(deadlineMs));
}

export function notEmpty(hash: HashValue): HashValue {
  if (hash.size === 0) throw new MalformedPayload('an empty hash');
  return hash;
}
