import { encodeString } from '@kiwi/datatypes';
import type { Value } from '@kiwi/keyspace';
import { MalformedPayload } from '../primitives/malformed-payload.ts';
import type { RdbReader } from '../primitives/rdb-reader.ts';
import {
  readHash,
  readHashListpack,
  readHashListpackWithDeadlines,
  readHashWithAbsoluteDeadlines,
  readHashWithDeadlines,
  readHashZiplist,
  readHashZipmap,
} from './hash-serializer.ts';
import {
  readList,
  readListZiplist,
  readQuicklist,
  readQuicklistOfZiplists,
} from './list-serializer.ts';
import { readModuleValue } from './module-serializer.ts';
import { moduleType, rdbTypes } from './rdb-types.ts';
import { readSet, readSetIntset, readSetListpack } from './set-serializer.ts';
import {
  readSortedSet,
  readSortedSetListpack,
  readSortedSetText,
  readSortedSetZiplist,
} from './sorted-set-serializer.ts';
import { readStream } from './stream-serializer.ts';

/** The reader for each value type of the RDB format. */
const readers: ReadonlyMap<number, (reader: RdbReader, type: number) => Value> = new Map([
  [rdbTypes.string, (reader: RdbReader) => encodeString(reader.string())],
  [rdbTypes.hash, readHash],
  [rdbTypes.hashListpack, readHashListpack],
  [rdbTypes.hashWithAbsoluteDeadlines, readHashWithAbsoluteDeadlines],
  [rdbTypes.hashWithDeadlines, readHashWithDeadlines],
  [rdbTypes.hashListpackWithDeadlines, readHashListpackWithDeadlines],
  [rdbTypes.hashZiplist, readHashZiplist],
  [rdbTypes.hashZipmap, readHashZipmap],
  [rdbTypes.list, readList],
  [rdbTypes.listZiplist, readListZiplist],
  [rdbTypes.listQuicklistOfZiplists, readQuicklistOfZiplists],
  [rdbTypes.listQuicklist, readQuicklist],
  [rdbTypes.set, readSet],
  [rdbTypes.setIntset, readSetIntset],
  [rdbTypes.setListpack, readSetListpack],
  [rdbTypes.zset, readSortedSet],
  [rdbTypes.zsetText, readSortedSetText],
  [rdbTypes.zsetListpack, readSortedSetListpack],
  [rdbTypes.zsetZiplist, readSortedSetZiplist],
  [rdbTypes.streamListpacks, readStream],
  [rdbTypes.streamListpacks2, readStream],
  [rdbTypes.streamListpacks3, readStream],
  [rdbTypes.streamListpacks4, readStream],
  [rdbTypes.streamListpacks5, readStream],
  [moduleType, readModuleValue],
] as [number, (reader: RdbReader, type: number) => Value][]);

export function isKnownType(type: number): boolean {
  return readers.has(type);
}

/** Reads what follows the type. Throws `MalformedPayload` for invalid bytes. */
export function readValue(reader: RdbReader, type: number): Value {
  const read = readers.get(type);
  if (read === undefined) throw new MalformedPayload(`a value of the unknown type ${type}`);
  return read(reader, type);
}
