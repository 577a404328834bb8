import { RdbParser } from '@kiwi/rdb';
import type { RdbRecord } from '@kiwi/rdb';
import type { Redis } from 'ioredis';
import { transferError } from '../transfer-error.ts';
import type { ImportRecord } from './import-source.ts';

export const keysPerBatch = 500;
/** Version and checksum at the end of a payload. */
const footerBytes = 10;
const header = Buffer.from('REDIS0011');
const endOfFile = Buffer.from([255, 0, 0, 0, 0, 0, 0, 0, 0]);

/** The number of keys by database. */
export async function databaseSizes(redis: Redis): Promise<ReadonlyMap<number, number>> {
  const text = await redis.info('keyspace');
  return new Map(
    [...text.matchAll(/^db(\d+):keys=(\d+)/gm)].map(([, db, keys]) => [Number(db), Number(keys)]),
  );
}

/** Reads keys of the selected database with DUMP. */
export async function readKeys(
  redis: Redis,
  database: number,
  names: readonly string[],
): Promise<readonly ImportRecord[]> {
  const keys = names.map((name) => Buffer.from(name, 'latin1'));
  // All commands leave in one system call.
  redis.stream.cork();
  const asked = keys.map((key) => Promise.all([redis.dumpBuffer(key), redis.pttl(key)]));
  redis.stream.uncork();
  const answers = await Promise.all(asked);
  const nowMs = Date.now();
  const records: ImportRecord[] = [];
  for (const [i, [payload, ttlMs]] of answers.entries()) {
    if (payload === null || ttlMs === -2) {
      records.push({ kind: 'deletion', database, key: names[i] as string });
      continue;
    }
    const record = recordOf(keys[i] as Buffer, payload);
    if (record.kind !== 'key') records.push(record);
    else records.push({ ...record, database, deadlineMs: ttlMs < 0 ? null : nowMs + ttlMs });
  }
  return records;
}

/** Servers before Redis 7 have no functions. */
export async function readFunctions(redis: Redis): Promise<readonly RdbRecord[]> {
  const payload = await redis.callBuffer('FUNCTION', 'DUMP').catch(() => null);
  const found: RdbRecord[] = [];
  if (!Buffer.isBuffer(payload)) return found;
  const parser = new RdbParser();
  const records = payload.subarray(0, payload.length - footerBytes);
  parser.feed(Buffer.concat([header, records, endOfFile]));
  for (let record = parser.next(); record !== null; record = parser.next()) found.push(record);
  return found;
}

/** Reads the payload of DUMP as a file with one key, so that modules are known by their names. */
function recordOf(key: Buffer, payload: Buffer): RdbRecord {
  const parser = new RdbParser();
  const length = Buffer.alloc(5, 0x80);
  length.writeUInt32BE(key.length, 1);
  const value = payload.subarray(1, payload.length - footerBytes);
  const pieces = [header, payload.subarray(0, 1), length, key, value, endOfFile];
  parser.feed(Buffer.concat(pieces));
  const record = parser.next();
  if (record === null) throw transferError(`The value of ${key.toString()} is incomplete.`);
  return record;
}
