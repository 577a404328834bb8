import type { Value } from '@kiwi/keyspace';
import { footerBytes, sealBytes } from '../payload/payload.ts';
import { jsonPayloadOf } from '../payload/portable-payload.ts';
import { serialize } from '../payload/value-payload.ts';
import { MalformedPayload, RdbReader } from '../primitives/rdb-reader.ts';
import { isCborJson } from '../values/module-serializer.ts';
import {
  baseVersion,
  fieldDeadlinesVersion,
  moduleType,
  rdbTypes,
  setListpackVersion,
} from '../values/rdb-types.ts';
import { readOldStream } from '../values/stream-serializer.ts';
import { readValue } from '../values/value-types.ts';
import { fileHeaderFor, malformedFile, opcodes, readFileHeader } from './file-header.ts';
import { newerRecordOf } from './newer-records.ts';
import { isKnownRecord, RdbParser } from './rdb-parser.ts';
import { moduleMetadata } from './rdb-record.ts';
import type { RdbKey, RdbModuleData, RdbUnsupported } from './rdb-record.ts';

/** The value of a key. Throws `KIWI_RDB_MALFORMED` with the key's name for a damaged one. */
export function decodeValue(record: RdbKey): Value {
  const { type } = record;
  return decode(record, (reader) =>
    type === rdbTypes.streamListpacks ? readOldStream(reader) : readValue(reader, type),
  );
}

function decode<Result>(
  { key, value, offset }: RdbKey,
  read: (reader: RdbReader) => Result,
): Result {
  const reader = new RdbReader(value);
  try {
    return read(reader);
  } catch (error) {
    if (!(error instanceof MalformedPayload)) throw error;
    const at = offset + value.length - reader.remaining;
    throw malformedFile(
      `The value of the key ${JSON.stringify(key)} is damaged at byte ${at}: ${error.message}.`,
      at,
      error,
    );
  }
}

/** Values that RESTORE may refuse: hashes of Valkey, new streams, and streams of a wrong length. */
const rewritten: ReadonlySet<number> = new Set([
  rdbTypes.hashWithAbsoluteDeadlines,
  rdbTypes.streamListpacks,
  rdbTypes.streamListpacks4,
  rdbTypes.streamListpacks5,
]);

/** The payload with which RESTORE of Kiwi and of Redis makes the value. */
export function payloadOf(record: RdbKey): Buffer {
  const { type, value } = record;
  if (rewritten.has(type)) {
    return Buffer.from(serialize(decodeValue(record)), 'latin1');
  }
  if (type === moduleType && isCborJson(value)) {
    return Buffer.from(decode(record, jsonPayloadOf), 'latin1');
  }
  return sealBytes(type, value, versionOf(type));
}

function versionOf(type: number): number {
  if (type > rdbTypes.streamListpacks3) return fieldDeadlinesVersion;
  return type >= rdbTypes.setListpack ? setListpackVersion : baseVersion;
}

const streamTypes = new Set<number>(
  Object.entries(rdbTypes).flatMap(([name, type]) => (name.startsWith('stream') ? [type] : [])),
);

/** Whether a key holds a stream, without decoding it. */
export function isStream({ type }: RdbKey): boolean {
  return streamTypes.has(type);
}

type KeyRecord = RdbKey | RdbModuleData | RdbUnsupported;

/**
 * Reads a payload of DUMP as a file with one key would give it. Unlike in a file, a type of any
 * newer server concerns this key only. Throws `KIWI_RDB_MALFORMED` for a damaged payload.
 */
export function recordOfPayload(database: number, key: string, payload: Buffer): KeyRecord {
  const incomplete = () => malformedFile(`The value of ${JSON.stringify(key)} is incomplete.`, 0);
  if (payload.length <= footerBytes) throw incomplete();
  const type = payload.readUInt8(0);
  const header = fileHeaderFor(payload.readUInt16LE(payload.length - footerBytes));
  const version = readFileHeader(header);
  if (type !== opcodes.moduleValue && !isKnownRecord(type, version)) {
    const newer = newerRecordOf(type, version);
    const what =
      type === opcodes.keyMetadata
        ? `a value with ${moduleMetadata}`
        : `a value of the unknown type ${type}${newer ? ` (${newer.what})` : ''}`;
    return { kind: 'unsupported', what, database, key };
  }
  const start = Buffer.from([type, 0x80, 0, 0, 0, 0]);
  start.writeUInt32BE(key.length, 2);
  const parser = new RdbParser();
  const value = payload.subarray(1, -footerBytes);
  parser.feed(Buffer.concat([header, start, Buffer.from(key, 'latin1'), value]));
  const record = parser.next() as KeyRecord | null;
  if (record === null) throw incomplete();
  return { ...record, database };
}
