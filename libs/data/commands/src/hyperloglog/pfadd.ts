import {
  cachedCardinality,
  cardinalityOf,
  cardinalityOfRegisters,
  CorruptHyperLogLog,
  emptyHyperLogLog,
  holdsAll,
  HyperLogLog,
  isDenseHyperLogLog,
  isHyperLogLog,
  mergeRegisters,
  registerCount,
} from '@kiwi/datatypes';
import type { Database } from '@kiwi/keyspace';
import { reserveResult } from '../limits/reserving.ts';
import { perHyperLogLog } from '../limits/work.ts';
import { stringAt } from '../string/string-value.ts';
import { CommandError } from '../table/command-error.ts';
import { hyperLogLogCommand, keyAt, keysFrom, oneKey } from '../table/definition.ts';

const notHyperLogLog = new CommandError('WRONGTYPE Key is not a valid HyperLogLog string value.');
const corrupted = new CommandError('INVALIDOBJ Corrupted HLL object detected');

/**
 * The bytes of the HyperLogLog at a key, or undefined when the key does not exist. Throws WRONGTYPE
 * for anything else.
 */
export function hyperLogLogAt(db: Database, key: string): string | undefined {
  const text = stringAt(db, key);
  if (text !== undefined && !isHyperLogLog(text)) throw notHyperLogLog;
  return text;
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
    const old = hyperLogLogAt(db, key);
    // A full HyperLogLog hardly ever changes, so check before copying it.
    if (old !== undefined && holdsAll(old, args, 2)) return reply.integer(0);
    const counter = new HyperLogLog(old ?? emptyHyperLogLog());
    try {
      for (let i = 2; i < args.length; i++) counter.add(args[i] as string);
    } catch (error) {
      throw registerError(error);
    }
    const isChanged = old === undefined || counter.hasChanged;
    if (isChanged) {
      counter.invalidate();
      db.putKeepingTtl(key, counter.toString());
      db.notify('$', 'pfadd', key);
    }
    reply.integer(isChanged ? 1 : 0);
  },
});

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
      notes:
        'RW because it may change the internal representation of the key, and propagate to replicas',
    },
  ],
  since: '2.8.9',
  summary: 'Estimates the number of distinct elements in the HyperLogLogs at the keys.',
  complexity:
    'O(1) with a very small average constant time when called with a single key. ' +
    'O(N) with N being the number of keys, and much bigger constant times, when called with multiple keys.',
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
  const text = hyperLogLogAt(db, key);
  if (text === undefined) return 0;
  return cachedCardinality(text) ?? cardinalityOf(text);
}

function countOfAll(db: Database, args: readonly string[]): number {
  const registers = new Uint8Array(registerCount);
  for (let i = 1; i < args.length; i++) {
    const text = hyperLogLogAt(db, args[i] as string);
    if (text !== undefined) mergeRegisters(text, registers);
  }
  return cardinalityOfRegisters(registers);
}

export const pfmerge = hyperLogLogCommand({
  name: 'pfmerge',
  syntax: 'destkey#0 [sourcekey#1...]',
  arity: -2,
  flags: ['write', 'denyoom'],
  keys: [keyAt(1, 'RW', 'access', 'insert'), keysFrom(2, 'RO', 'access')],
  since: '2.8.9',
  summary: 'Merges HyperLogLogs into the one at the first key. Creates it if it does not exist.',
  complexity: 'O(N) to merge N HyperLogLogs, but with high constant times.',
  work: perHyperLogLog,
  handler: (context, args, reply) => {
    const { db } = context;
    const key = args[1] as string;
    try {
      const union = merged(db, args);
      reserveResult(context, key, union);
      db.putKeepingTtl(key, union);
      db.notify('$', 'pfadd', key);
    } catch (error) {
      throw registerError(error);
    }
    reply.ok();
  },
});

/** The union of all keys, including the target. It is dense when one of them is. */
function merged(db: Database, args: readonly string[]): string {
  const registers = new Uint8Array(registerCount);
  let isDense = false;
  for (let i = 1; i < args.length; i++) {
    const text = hyperLogLogAt(db, args[i] as string);
    if (text === undefined) continue;
    isDense ||= isDenseHyperLogLog(text);
    mergeRegisters(text, registers);
  }
  const result = new HyperLogLog(hyperLogLogAt(db, args[1] as string) ?? emptyHyperLogLog());
  if (isDense) result.makeDense();
  result.merge(registers);
  result.invalidate();
  return result.toString();
}
