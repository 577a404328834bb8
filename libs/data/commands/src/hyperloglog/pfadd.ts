import {
  addToDense,
  cachedCardinality,
  cardinalityOf,
  CorruptHyperLogLog,
  emptyHyperLogLog,
  holdsAll,
  HyperLogLog,
  isDenseHyperLogLog,
  isHyperLogLog,
  NameSet,
} from '@kiwi/datatypes';
import type { ByteString } from '@kiwi/datatypes';
import { StringBytes } from '@kiwi/keyspace';
import type { Database } from '@kiwi/keyspace';
import { reserveResult } from '../limits/reserving.ts';
import { chargeScript } from '../limits/work-limit.ts';
import { perHyperLogLog } from '../limits/work.ts';
import { byteStringAt } from '../string/string-value.ts';
import { CommandError } from '../table/command-error.ts';
import { hyperLogLogCommand, keyAt, keysFrom, oneKey } from '../table/definition.ts';

const notHyperLogLog = new CommandError('WRONGTYPE Key is not a valid HyperLogLog string value.');
const corrupted = new CommandError('INVALIDOBJ Corrupted HLL object detected');

/** Each register that is set in a sparse value searches and moves its bytes. */
const unitsPerSparseByte = 50;

/** Reused by every command, one at a time. */
const union = new HyperLogLog(emptyHyperLogLog);

/** Works like `byteStringAt`, but throws WRONGTYPE for anything but a HyperLogLog. */
export function hyperLogLogAt(db: Database, key: string): ByteString | undefined {
  const value = byteStringAt(db, key);
  if (value !== undefined && !isHyperLogLog(value)) throw notHyperLogLog;
  return value;
}

/** Translates an error about corrupt registers to Redis's reply. Returns other errors unchanged. */
export function registerError(error: unknown): unknown {
  return error instanceof CorruptHyperLogLog ? corrupted : error;
}

export const pfadd = hyperLogLogCommand({
  name: 'pfadd',
  syntax: 'key [element...]',
  arity: -2,
  flags: ['write', 'denyoom', 'fast'],
  keys: oneKey('RW', 'insert'),
  since: '2.8.9',
  summary: 'Adds elements to the HyperLogLog at a key. Creates it if it does not exist.',
  complexity: 'O(1) to add every element.',
  work: 'constant',
  handler: ({ db }, args, reply) => {
    const key = args[1] as string;
    const isChanged = addElements(db, key, args);
    if (isChanged) db.notify('$', 'pfadd', key);
    reply.integer(isChanged ? 1 : 0);
  },
});

/** Returns whether the key has changed. */
function addElements(db: Database, key: string, args: readonly string[]): boolean {
  const old = hyperLogLogAt(db, key);
  if (old !== undefined && isDenseHyperLogLog(old)) {
    if (holdsAll(old, args, 2)) return false;
    if (old instanceof StringBytes) {
      addToDense(db.overwriteBytes(key), args, 2);
      return true;
    }
  }
  // Sparse registers change their length, and may turn out corrupt after the first change.
  const counter = HyperLogLog.temporary(old ?? emptyHyperLogLog);
  try {
    for (let i = 2; i < args.length; i++) counter.add(args[i] as string);
  } catch (error) {
    throw registerError(error);
  }
  if (old !== undefined && !counter.hasChanged) return false;
  counter.invalidate();
  if (counter.isDense) db.putKeepingTtl(key, counter.toString());
  else db.putGrowing(key, counter);
  return true;
}

/**
 * Redis caches a computed count in the value. In Kiwi, PFCOUNT is a read that runs on one node, so
 * it must not change the value. It uses a cached count that a value from Redis contains.
 */
export const pfcount = hyperLogLogCommand({
  name: 'pfcount',
  syntax: 'key...',
  arity: -2,
  flags: ['readonly'],
  keys: [
    {
      ...keysFrom(1, 'RW', 'access'),
      notes: 'The value may cache the estimate, which counts as a write.',
    },
  ],
  since: '2.8.9',
  summary: 'Estimates the number of distinct elements in the HyperLogLogs at the keys.',
  complexity:
    'O(1) for one key. ' + 'O(N) for N keys, because it merges all their registers first.',
  work: perHyperLogLog,
  handler: ({ db }, args, reply) => {
    try {
      const count = args.length === 2 ? countAt(db, args[1] as string) : countOfAll(db, args);
      reply.integer(count);
    } catch (error) {
      throw registerError(error);
    }
  },
});

function countAt(db: Database, key: string): number | bigint {
  const counter = hyperLogLogAt(db, key);
  if (counter === undefined) return 0;
  return cachedCardinality(counter) ?? cardinalityOf(counter);
}

function countOfAll(db: Database, args: readonly string[]): number {
  unite(db, args);
  return cardinalityOf(union);
}

/** Fills the union from all keys. Returns whether one of them is dense. */
function unite(db: Database, args: readonly string[]): boolean {
  let isDense = false;
  union.clear();
  const seen = new NameSet();
  for (let i = 1; i < args.length; i++) {
    const key = args[i] as string;
    const counter = hyperLogLogAt(db, key);
    if (counter === undefined || seen.has(key)) continue;
    seen.add(key);
    isDense ||= isDenseHyperLogLog(counter);
    union.merge(counter);
  }
  return isDense;
}

export const pfmerge = hyperLogLogCommand({
  name: 'pfmerge',
  syntax: 'destkey#0 [sourcekey#1...]',
  arity: -2,
  flags: ['write', 'denyoom'],
  keys: [keyAt(1, 'RW', 'access', 'insert'), keysFrom(2, 'RO', 'access')],
  since: '2.8.9',
  summary: 'Merges HyperLogLogs into the one at the first key. Creates it if it does not exist.',
  complexity: 'O(N) for N sources, each with 16,384 registers.',
  work: perHyperLogLog,
  handler: (context, args, reply) => {
    const { db } = context;
    const key = args[1] as string;
    try {
      const result = merged(db, args);
      if (!isDenseHyperLogLog(result)) chargeScript(context, unitsPerSparseByte * result.length);
      reserveResult(context, key, result);
      db.putKeepingTtl(key, result);
      db.notify('$', 'pfadd', key);
    } catch (error) {
      throw registerError(error);
    }
    reply.ok();
  },
});

/** The union of all keys, including the target. It is dense when one of them is. */
function merged(db: Database, args: readonly string[]): string {
  const isDense = unite(db, args);
  const result = HyperLogLog.temporary(hyperLogLogAt(db, args[1] as string) ?? emptyHyperLogLog);
  if (isDense) result.makeDense();
  result.merge(union);
  result.invalidate();
  return result.toString();
}
