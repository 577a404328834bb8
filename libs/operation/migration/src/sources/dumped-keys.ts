import { portableFunctionPayload, readFunctionPayload, recordOfPayload } from '@kiwi/rdb';
import type { Redis } from 'ioredis';
import { nameOf } from '../import-summary.ts';
import type { ImportRecord, Omission } from './import-source.ts';

export const keysPerBatch = 500;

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
  // All commands leave in one system call.
  redis.stream.cork();
  const asked = names.map((key) => readKey(redis, database, key));
  redis.stream.uncork();
  return Promise.all(asked);
}

async function readKey(redis: Redis, database: number, key: string): Promise<ImportRecord> {
  const bytes = Buffer.from(key, 'latin1');
  try {
    const [payload, ttlMs] = await Promise.all([redis.dumpBuffer(bytes), redis.pttl(bytes)]);
    if (payload === null || ttlMs === -2) return { kind: 'deletion', database, key };
    const record = recordOfPayload(database, key, payload);
    if (record.kind !== 'key') return record;
    return { ...record, deadlineMs: ttlMs < 0 ? null : Date.now() + ttlMs };
  } catch (error) {
    // SCAN also lists the keys that the user may not read.
    if (!/^NOPERM .*\bkeys?\b/.test((error as Error).message)) throw error;
    return {
      kind: 'omission',
      reason: 'the user of the source may not read it',
      name: nameOf(key),
    };
  }
}

export async function readFunctions(redis: Redis): Promise<readonly ImportRecord[]> {
  let payload: Buffer;
  try {
    payload = (await redis.callBuffer('FUNCTION', 'DUMP')) as Buffer;
  } catch (error) {
    const { message } = error as Error;
    const count = /^number_of_libraries:(\d+)/m.exec(await redis.info('memory'))?.[1];
    // Servers before Redis 7 know neither the command nor the number.
    const hasNone = count === undefined ? /unknown command/i.test(message) : count === '0';
    return hasNone ? [] : [omittedFunctions(`the source refused FUNCTION DUMP: ${message}`)];
  }
  const sources = readFunctionPayload(portableFunctionPayload(payload.toString('latin1')));
  if (sources === null) return [omittedFunctions('Kiwi cannot read the reply of FUNCTION DUMP')];
  return sources.map((source) => ({ kind: 'function', source }));
}

function omittedFunctions(reason: string): Omission {
  return { kind: 'omission', reason, name: 'all libraries of functions' };
}
