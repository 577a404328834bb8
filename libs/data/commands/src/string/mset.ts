import { encodeString } from '@kiwi/datatypes';
import { expectedKeysMax, revision } from '@kiwi/keyspace';
import { checkRepeatedBytes } from '../limits/work-limit.ts';
import {
  deadlineArgument,
  integerArgumentBetween,
  wrongArgumentCount,
} from '../table/arguments.ts';
import { CommandError } from '../table/command-error.ts';
import type { CommandContext } from '../table/command-context.ts';
import type { Divisible } from '../table/command-info.ts';
import { allKeys, stringCommand } from '../table/definition.ts';
import { parseExtendedOptions } from './extended-options.ts';
import { replyWithString } from './get.ts';
import { setEffect } from './set.ts';

/** Fewer keys gain too little, and would displace those of the next commands. */
const keysMin = 4;

/**
 * Prefetches the next group of keys of a command whose keys begin at its first argument. Call it
 * before each key.
 * @param at the position of that key
 * @param step the distance between two keys
 */
function warmKeys(
  { db, keyspace }: CommandContext,
  args: readonly string[],
  at: number,
  step: number,
): void {
  const span = expectedKeysMax * step;
  if (at % span !== 1 || args.length - at < keysMin * step) return;
  const end = Math.min(at + span, args.length);
  for (let i = at; i < end; i += step) db.expect(args[i] as string);
  keyspace.warm();
}

export const keysWithValues: Divisible = { width: 2, reply: 'status' };

export const mset = stringCommand({
  name: 'mset',
  syntax: 'data{key value}...',
  arity: -3,
  flags: ['write', 'denyoom'],
  keys: allKeys(2, 'OW', 'update'),
  since: '1.0.1',
  summary: 'Sets several keys to strings at once.',
  complexity: 'O(N) where N is the number of keys',
  tips: ['request_policy:multi_shard', 'response_policy:all_succeeded'],
  work: 'constant',
  division: keysWithValues,
  prefetch: 'withoutValues',
  transactionRole: () => 'mset',
  handler: (context, args, reply) => {
    checkPairs(args, 'mset');
    setPairs(context, args);
    reply.ok();
  },
});

export const msetnx = stringCommand({
  name: 'msetnx',
  syntax: 'data{key value}...',
  arity: -3,
  flags: ['write', 'denyoom'],
  keys: allKeys(2, 'OW', 'insert'),
  since: '1.0.1',
  summary: 'Sets several keys to strings at once, or none of them if any exists.',
  complexity: 'O(N) where N is the number of keys',
  work: 'constant',
  // Redis sends only a call that has succeeded, so its keys no longer depend on each other.
  followedDivision: keysWithValues,
  handler: (context, args, reply) => {
    checkPairs(args, 'msetnx');
    for (let i = 1; i < args.length; i += 2) {
      if (context.db.has(args[i] as string)) return reply.integer(0);
    }
    setPairs(context, args);
    reply.integer(1);
  },
});

function checkPairs(args: readonly string[], commandName: string): void {
  if (args.length % 2 === 0) throw wrongArgumentCount(commandName);
}

function setPairs(context: CommandContext, args: readonly string[]): void {
  const { db } = context;
  for (let i = 1; i < args.length; i += 2) {
    warmKeys(context, args, i, 2);
    const key = args[i] as string;
    db.put(key, encodeString(args[i + 1] as string));
    db.notify('$', 'set', key);
    context.keyspace.makeRoom();
  }
}

/** MGET measures all of its values once it has written so many bytes. */
const unmeasuredBytesMax = 16 * 1024 * 1024;

export const mget = stringCommand({
  name: 'mget',
  syntax: 'key...',
  arity: -2,
  flags: ['readonly', 'fast'],
  keys: allKeys(1, 'RO', 'access'),
  since: '1.0.0',
  summary: 'Returns the strings at several keys; null where there is none.',
  complexity: 'O(N) where N is the number of keys',
  tips: ['request_policy:multi_shard'],
  work: 'constant',
  division: { width: 1, reply: 'values' },
  handler: (context, args, reply) => {
    reply.array(args.length - 1);
    // A script pays for each value as it arrives.
    let bytesLeft = context.isInScript === true ? Infinity : unmeasuredBytesMax;
    for (let i = 1; i < args.length; i++) {
      warmKeys(context, args, i, 1);
      const length = replyWithString(context.db, args[i] as string, reply);
      if (length < 0) reply.null();
      else if ((bytesLeft -= length) < 0) {
        checkRepeatedBytes(context, bytesOfStrings(context, args.slice(1)));
        bytesLeft = Infinity;
      }
    }
  },
});

function bytesOfStrings({ db }: CommandContext, keys: readonly string[]): number {
  return keys.reduce((sum, key) => {
    const facts = db.factsOf(key);
    return facts?.type === 'string' ? sum + facts.length : sum;
  }, 0);
}

const invalidCount = new CommandError('ERR invalid numkeys value');
const missingPairs = new CommandError('ERR wrong number of key-value pairs');

export const msetex = stringCommand({
  name: 'msetex',
  syntax:
    'numkeys:integer data{key value}... [condition(NX | XX)] ' +
    '[expiration(EX seconds:integer | PX milliseconds:integer | EXAT unix-time-seconds:unix-time ' +
    '| PXAT unix-time-milliseconds:unix-time | KEEPTTL)]',
  arity: -4,
  flags: ['write', 'denyoom', 'movablekeys'],
  keys: [{ type: 'keynum', count: 1, first: 2, step: 2, flags: ['OW', 'update'] }],
  since: '8.4.0',
  revision: revision.second,
  summary: 'Sets several keys to strings at once, with one time to live and one condition for all.',
  complexity: 'O(N) where N is the number of keys',
  tips: ['request_policy:multi_shard', 'response_policy:all_succeeded'],
  work: 'constant',
  setOptionsAt: (args) => 2 + 2 * Number(args[1]),
  handler: ({ db, keyspace, nowMs, effects }, args, reply) => {
    const count = integerArgumentBetween(args[1] as string, 1, 2 ** 31 - 1, invalidCount);
    const end = 2 + 2 * count;
    if (end > args.length) throw missingPairs;
    const { condition, keepTtl, expiryUnit, expiryText } = parseExtendedOptions(
      args,
      end,
      'MSETEX',
    );
    const deadlineMs = expiryUnit && deadlineArgument(expiryText, expiryUnit, nowMs, 'msetex');
    const pairs = Array.from(
      { length: count },
      (_, i) => args.slice(2 * i + 2, 2 * i + 4) as [key: string, value: string],
    );
    if (condition !== null && pairs.some(([key]) => db.has(key) === (condition === 'NX'))) {
      effects?.replace();
      reply.integer(0);
      return;
    }
    const sets: (readonly string[])[] = [];
    for (const [key, text] of pairs) {
      const value = encodeString(text);
      if (deadlineMs !== null) {
        db.putUntil(key, value, deadlineMs);
        db.notify('g', 'expire', key);
      } else if (keepTtl) db.replaceKeepingTtl(key, value);
      else db.put(key, value);
      db.notify('$', 'set', key);
      if (effects) sets.push(setEffect(db, key, text));
      keyspace.makeRoom();
    }
    effects?.replaceAll(sets);
    reply.integer(1);
  },
});
