import {
  addExtendedFloats,
  addInt64,
  decodeString,
  formatExtendedFloat,
  negateInt64,
  parseExtendedFloat,
  parseInt64,
} from '@kiwi/datatypes';
import type { Int64 } from '@kiwi/datatypes';
import type { Database } from '@kiwi/keyspace';
import type { ReplySink } from '@kiwi/resp-protocol';
import { chargeScript } from '../limits/work-limit.ts';
import { unitsPerDigit } from '../limits/work.ts';
import { integerArgument } from '../table/arguments.ts';
import { CommandError, notAFloat, notAnInteger } from '../table/command-error.ts';
import { oneKey, stringCommand } from '../table/definition.ts';
import { storedStringAt } from './string-value.ts';

const overflow = new CommandError('ERR increment or decrement would overflow');

const decrementOverflow = new CommandError('ERR decrement would overflow');

function add(db: Database, key: string, increment: Int64, reply: ReplySink): void {
  const sum = addInt64(integerAt(db, key), increment);
  if (sum === null) throw overflow;
  db.putKeepingTtl(key, typeof sum === 'number' ? sum : String(sum));
  db.notify('$', 'incrby', key);
  reply.integer(sum);
}

function integerAt(db: Database, key: string): Int64 {
  const value = storedStringAt(db, key);
  if (typeof value === 'number') return value;
  if (value === undefined) return 0;
  const integer = typeof value === 'string' ? parseInt64(value) : null;
  if (integer === null) throw notAnInteger;
  return integer;
}

const counting = {
  flags: ['write', 'denyoom', 'fast'],
  keys: oneKey('RW', 'access', 'update'),
  complexity: 'O(1)',
  work: 'constant',
} as const;

export const incr = stringCommand({
  ...counting,
  name: 'incr',
  syntax: 'key',
  arity: 2,
  since: '1.0.0',
  summary: 'Adds one to the integer at a key; a missing key counts as 0.',
  handler: ({ db }, args, reply) => add(db, args[1] as string, 1, reply),
});

export const decr = stringCommand({
  ...counting,
  name: 'decr',
  syntax: 'key',
  arity: 2,
  since: '1.0.0',
  summary: 'Subtracts one from the integer at a key; a missing key counts as 0.',
  handler: ({ db }, args, reply) => add(db, args[1] as string, -1, reply),
});

export const incrby = stringCommand({
  ...counting,
  name: 'incrby',
  syntax: 'key increment:integer',
  arity: 3,
  since: '1.0.0',
  summary: 'Adds to the integer at a key; a missing key counts as 0.',
  handler: ({ db }, args, reply) => {
    add(db, args[1] as string, integerArgument(args[2] as string), reply);
  },
});

export const decrby = stringCommand({
  ...counting,
  name: 'decrby',
  syntax: 'key decrement:integer',
  arity: 3,
  since: '1.0.0',
  summary: 'Subtracts from the integer at a key; a missing key counts as 0.',
  handler: ({ db }, args, reply) => {
    const increment = negateInt64(integerArgument(args[2] as string));
    if (increment === null) throw decrementOverflow;
    add(db, args[1] as string, increment, reply);
  },
});

const notFinite = new CommandError('ERR increment would produce NaN or Infinity');

export const incrbyfloat = stringCommand({
  ...counting,
  name: 'incrbyfloat',
  syntax: 'key increment:double',
  arity: 3,
  since: '2.6.0',
  summary: 'Adds to the number at a key; a missing key counts as 0.',
  handler: (context, args, reply) => {
    const { db, effects } = context;
    const key = args[1] as string;
    const old = storedStringAt(db, key) ?? 0;
    const value = typeof old === 'object' ? null : parseExtendedFloat(decodeString(old));
    const increment = parseExtendedFloat(args[2] as string);
    if (value === null || increment === null) throw notAFloat;
    const sum = addExtendedFloats(value, increment);
    if (sum === null) throw notFinite;
    const text = formatExtendedFloat(sum);
    chargeScript(context, unitsPerDigit * text.length);
    // As in Redis, the result is stored as text, even when it is an integer.
    db.putKeepingTtl(key, text);
    effects?.replace(['SET', key, text, 'KEEPTTL']);
    db.notify('$', 'incrbyfloat', key);
    reply.bulk(text);
  },
});
