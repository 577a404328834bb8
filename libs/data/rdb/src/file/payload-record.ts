import { footerBytes } from '../payload/payload.ts';
import { fileHeaderFor, readFileHeader } from './file-header.ts';
import { malformedFile } from './malformed-file.ts';
import { opcodes } from './opcodes.ts';
import { isKnownRecord, RdbParser } from './rdb-parser.ts';
import { moduleMetadata } from './rdb-record.ts';
import type { RdbKey, RdbModuleData, RdbUnsupported } from './rdb-record.ts';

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
  if (type !== opcodes.moduleValue && !isKnownRecord(type, readFileHeader(header))) {
    const what =
      type === opcodes.keyMetadata
        ? `a value with ${moduleMetadata}`
        : `a value of the unknown type ${type}`;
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
