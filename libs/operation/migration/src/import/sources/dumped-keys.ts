import { operationError } from '@kiwi/kernel';
import { piecesOf, portableFunctionPayload, readFunctionPayload, recordOfPayload } from '@kiwi/rdb';
import { ReplyError } from '@kiwi/redis-client';
import type { RedisClient } from '@kiwi/redis-client';
import { nameOf } from '../import-summary.ts';
import type { ImportRecord, Omission } from './import-source.ts';

export const keysPerBatch = 500;
const forbidden = 'the user of the source may not read it';

/** The number of keys by database. */
export async function databaseSizes(redis: RedisClient): Promise<ReadonlyMap<number, number>> {
  const text = await redis.info('keyspace');
  return new Map(
    text.matchAll(/^db(\d+):keys=(\d+)/gm).map(([, db, keys]) => [Number(db), Number(keys)]),
  );
}

/** Reads keys of the selected database with DUMP. */
export async function readKeys(
  redis: RedisClient,
  database: number,
  names: readonly string[],
): Promise<readonly ImportRecord[]> {
  const records = await Promise.all(names.map((key) => readKey(redis, database, key)));
  return records.flatMap<ImportRecord>((one) => (one.kind === 'key' ? piecesOf(one) : one));
}

async function readKey(redis: RedisClient, database: number, key: string): Promise<ImportRecord> {
  try {
    const [payload, ttl] = await Promise.all([redis.bytes('DUMP', key), redis.call('PTTL', key)]);
    if (ttl.type !== 'integer') throw operationError('The reply to PTTL is not a number.');
    const ttlMs = Number(ttl.value);
    if (payload === null || ttlMs === -2) return { kind: 'deletion', database, key };
    const record = recordOfPayload(database, key, payload);
    if (record.kind !== 'key') return record;
    return { ...record, deadlineMs: ttlMs < 0 ? null : Date.now() + ttlMs };
  } catch (error) {
    // The SCAN of Redis also lists the keys that the user may not read.
    if (!(error instanceof ReplyError && /^NOPERM .*\bkeys?\b/.test(error.reply))) throw error;
    return {
      kind: 'omission',
      reason: forbidden,
      name: nameOf(key),
    };
  }
}

/**
 * Kiwi's SCAN lists only the keys that its user may access, and INFO says whether that is so in the
 * selected database. The number of keys proves nothing, because they come and go during a scan.
 */
export async function hiddenKeys(
  redis: RedisClient,
  database: number,
): Promise<readonly Omission[]> {
  if (!/^kiwi_hides_keys:1/m.test(await redis.info('server'))) return [];
  const name = `the keys of database ${database} that SCAN hides`;
  return [{ kind: 'omission', reason: forbidden, name }];
}

export async function readFunctions(redis: RedisClient): Promise<readonly ImportRecord[]> {
  let payload: Buffer | null;
  try {
    payload = await redis.bytes('FUNCTION', 'DUMP');
  } catch (error) {
    if (!(error instanceof ReplyError)) throw error;
    const message = error.reply;
    const count = /^number_of_libraries:(\d+)/m.exec(await redis.info('memory'))?.[1];
    // Servers before Redis 7 know neither the command nor the number.
    const hasNone = count === undefined ? /unknown command/i.test(message) : count === '0';
    return hasNone ? [] : [omittedFunctions(`the source refused FUNCTION DUMP: ${message}`)];
  }
  const sources =
    payload && readFunctionPayload(portableFunctionPayload(payload.toString('latin1')));
  if (sources === null) return [omittedFunctions('Kiwi cannot read the reply of FUNCTION DUMP')];
  return sources.map((source) => ({ kind: 'function', source }));
}

function omittedFunctions(reason: string): Omission {
  return { kind: 'omission', reason, name: 'all libraries of functions' };
}
