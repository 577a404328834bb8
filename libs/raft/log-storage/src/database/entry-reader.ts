import { crc32 } from 'node:zlib';
import type { StorageError } from '@kiwi/kernel';
import type { Entry, EntryKind, LogIndex, Term } from '@kiwi/raft-core';
import { entryKey, isEntryKey, numberOfKey } from './keys.ts';
import type { LogDatabase } from './log-database.ts';
import { packr, unpack } from './record.ts';
import { damagedEntryError, readError } from './storage-errors.ts';

/*
 *   0        4    5          5+h
 *   +--------+----+----------+-------------+
 *   | crc32  | h  | header   | data ...    |   crc32 over the key and everything after the checksum
 *   +--------+----+----------+-------------+   header: MessagePack [term, kind]
 */
const checksumBytes = 4;
const prefixBytes = 5;

const kinds: readonly EntryKind[] = ['command', 'noop', 'membership'];

/**
 * Encodes entries. Keeps the header of the last one, because neighbours nearly always share term
 * and kind.
 */
export class EntryEncoder {
  #term: Term = -1;
  #kind: EntryKind = 'command';
  #header: Buffer = Buffer.alloc(0);

  /** The value for `key`, which is the `entryKey` of the entry. */
  encode(key: Buffer, entry: Entry): Buffer {
    const header = this.#headerOf(entry);
    const value = Buffer.allocUnsafe(prefixBytes + header.length + entry.data.length);
    value[checksumBytes] = header.length;
    value.set(header, prefixBytes);
    value.set(entry.data, prefixBytes + header.length);
    value.writeUInt32BE(crc32(value.subarray(checksumBytes), crc32(key)), 0);
    return value;
  }

  #headerOf(entry: Entry): Buffer {
    if (entry.term !== this.#term || entry.kind !== this.#kind) {
      this.#header = Buffer.from(packr.pack([entry.term, kinds.indexOf(entry.kind)]));
      this.#term = entry.term;
      this.#kind = entry.kind;
    }
    return this.#header;
  }
}

/** Decodes the entry at `key`, sharing the memory of `value`. Null when it is damaged. */
export function decodeEntry(key: Buffer, value: Buffer): Entry | null {
  if (value.length < prefixBytes) return null;
  if (value.readUInt32BE(0) !== crc32(value.subarray(checksumBytes), crc32(key))) return null;
  const dataStart = prefixBytes + value.readUInt8(checksumBytes);
  const [term, kindNumber] = unpack(value.subarray(prefixBytes, dataStart)) as number[];
  const kind = kinds[kindNumber ?? -1];
  if (term === undefined || kind === undefined) return null;
  return { index: numberOfKey(key), term, kind, data: value.subarray(dataStart) };
}

/** Amount of data that LevelDB returns per round trip to its thread pool. */
const chunkBytesMin = 64 * 1024;
const chunkBytesMax = 4 * 1024 * 1024;

export interface EntryRange {
  readonly from: LogIndex;
  /** The range includes this index. */
  readonly to: LogIndex;
  /** Limit for the data. The first entry is read regardless of its length. */
  readonly bytesMax: number;
}

/**
 * The caller must evaluate `damage`: entries may be missing because they were removed during the
 * read.
 */
export interface EntryReading {
  readonly entries: readonly Entry[];
  readonly damage: StorageError | null;
}

/**
 * Reads consecutive entries from disk and checks each.
 *
 * @throws StorageError `KIWI_STORAGE_READ_FAILED`
 */
export async function readEntries(
  database: LogDatabase,
  directory: string,
  { from, to, bytesMax }: EntryRange,
): Promise<EntryReading> {
  const entries: Entry[] = [];
  const damaged = (what: 'is missing' | 'does not match its checksum') => ({
    entries,
    damage: damagedEntryError(directory, from + entries.length, what),
  });
  let bytes = 0;
  try {
    const highWaterMarkBytes = Math.min(Math.max(bytesMax, chunkBytesMin), chunkBytesMax);
    const range = { gte: entryKey(from), lte: entryKey(to), highWaterMarkBytes };
    for await (const [key, value] of database.iterator(range)) {
      if (!isEntryKey(key)) continue;
      if (numberOfKey(key) !== from + entries.length) return damaged('is missing');
      const entry = decodeEntry(key, value);
      if (entry === null) return damaged('does not match its checksum');
      bytes += entry.data.byteLength;
      if (entries.length > 0 && bytes > bytesMax) return { entries, damage: null };
      entries.push(entry);
    }
  } catch (error) {
    throw readError(directory, error);
  }
  return from + entries.length <= to ? damaged('is missing') : { entries, damage: null };
}
