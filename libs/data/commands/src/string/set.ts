import { encodeString } from '@kiwi/datatypes';
import { revision } from '@kiwi/keyspace';
import type { Database } from '@kiwi/keyspace';
import { syntaxError, wrongType } from '../table/command-error.ts';
import type { CommandContext } from '../table/command-context.ts';
import type { KeyFlag } from '../table/command-info.ts';
import type { CommandHandler } from '../table/command.ts';
import { deadlineArgument } from '../table/arguments.ts';
import { keyAt, oneKey, stringCommand } from '../table/definition.ts';
import { followsRedis8 } from '../table/later-commands.ts';
import { digestWork, isComparison, meets } from './comparison.ts';
import { parseExtendedOptions } from './extended-options.ts';
import type { ExtendedOptions } from './extended-options.ts';
import { isString, storedStringAt, stringAt, textOf } from './string-value.ts';

export const set = stringCommand({
  name: 'set',
  syntax:
    'key value [condition(NX | XX | IFEQ ifeq-value@8.4.0 | IFNE ifne-value@8.4.0 ' +
    '| IFDEQ ifdeq-digest:integer@8.4.0 | IFDNE ifdne-digest:integer@8.4.0)@2.6.12] [GET@6.2.0] ' +
    '[expiration(EX seconds:integer@2.6.12 | PX milliseconds:integer@2.6.12 ' +
    '| EXAT unix-time-seconds:unix-time@6.2.0 ' +
    '| PXAT unix-time-milliseconds:unix-time@6.2.0 | KEEPTTL@6.0.0)]',
  history: [
    ['2.6.12', 'Accepts EX, PX, NX and XX.'],
    ['6.0.0', 'Accepts KEEPTTL.'],
    ['6.2.0', 'Accepts GET, EXAT and PXAT.'],
    ['7.0.0', 'NX and GET can be combined.'],
    ['8.4.0', 'Accepts IFEQ, IFNE, IFDEQ and IFDNE.'],
  ],
  arity: -3,
  flags: ['write', 'denyoom'],
  keys: [
    {
      ...keyAt(1, 'RW', 'access', 'update', 'variable_flags'),
      flagsOf: keyFlagsOf,
      notes: 'With GET, it also reads the old value.',
    },
  ],
  since: '1.0.0',
  summary:
    'Sets a key to a string and replaces any value. Options add a condition or a time to live.',
  complexity: 'O(1)',
  revisionOf: (args) => (args.slice(3).some(isComparison) ? revision.second : revision.first),
  work: digestWork,
  prefetch: 'withoutValues',
  setOptionsAt: () => 3,
  transactionRole: ({ length, 3: option = '' }) =>
    length === 3 || (length === 5 && /^[ep]x(?:at)?$/i.test(option)) ? 'set' : null,
  handler: (context, args, reply) => {
    if (args.length > 3) return setWithOptions(context, args, reply);
    const key = args[1] as string;
    context.db.put(key, encodeString(args[2] as string));
    context.db.notify('$', 'set', key);
    reply.ok();
  },
});

function keyFlagsOf(args: readonly string[]): readonly KeyFlag[] {
  const options = args.slice(3);
  if (options.some((option) => option.toUpperCase() === 'GET')) return ['RW', 'access', 'update'];
  return [options.some(isComparison) ? 'RW' : 'OW', 'update'];
}

const setWithOptions: CommandHandler = (context, args, reply) => {
  const { db } = context;
  const key = args[1] as string;
  const options = parseExtendedOptions(
    args,
    3,
    'SET',
    context.keyspace.revision >= revision.second,
  );
  const hasBoth = options.condition !== null && options.comparison !== null;
  if (hasBoth && context.keyspace.revision >= revision.seventh) throw syntaxError;
  const deadlineMs = deadlineOf(options, context);
  const old = options.get ? db.lookup(key) : undefined;
  const exists = options.get ? old !== undefined : db.touch(key);
  if (old !== undefined && !isString(old)) throw wrongType;
  const refused =
    (options.condition !== null && (options.condition === 'NX') === exists) ||
    (options.comparison !== null && !meets(storedStringAt(db, key), options.comparison));
  const isOver = deadlineMs !== null && db.hasPassed(deadlineMs) && followsRedis8(context.keyspace);
  if (!refused && isOver) {
    if (db.delete(key)) db.notify('g', 'del', key);
    db.expiryCounts.keys++;
    context.effects?.replace(['DEL', key]);
  } else if (!refused) {
    const value = encodeString(args[2] as string);
    if (deadlineMs !== null) db.putUntil(key, value, deadlineMs);
    else if (options.keepTtl) db.replaceKeepingTtl(key, value);
    else db.put(key, value);
    notifySet(db, key, deadlineMs !== null);
    context.effects?.replace(setEffect(db, key, args[2] as string));
  }
  if (options.get) {
    reply.bulkOrNull(old !== undefined && isString(old) ? textOf(old) : null);
  } else if (refused) {
    reply.null();
  } else {
    reply.ok();
  }
};

/** SET with the resulting deadline instead of conditions and relative times. */
export function setEffect(db: Database, key: string, value: string): readonly string[] {
  const deadlineMs = db.deadline(key);
  return ['SET', key, value, ...(deadlineMs === null ? [] : ['PXAT', String(deadlineMs)])];
}

/** Sends the key events of SET. */
function notifySet(db: Database, key: string, hasDeadline: boolean): void {
  db.notify('$', 'set', key);
  if (hasDeadline) db.notify('g', 'expire', key);
}

function deadlineOf(options: ExtendedOptions, context: CommandContext): number | null {
  if (options.expiryUnit === null) return null;
  return deadlineArgument(options.expiryText, options.expiryUnit, context.nowMs, 'set');
}

export const setnx = stringCommand({
  name: 'setnx',
  syntax: 'key value',
  deprecated: { since: '2.6.12', replacedBy: 'SET with NX' },
  arity: 3,
  flags: ['write', 'denyoom', 'fast'],
  keys: oneKey('OW', 'insert'),
  since: '1.0.0',
  summary: 'Sets a key to a string unless the key exists.',
  complexity: 'O(1)',
  work: 'constant',
  handler: ({ db }, args, reply) => {
    const key = args[1] as string;
    const exists = db.has(key);
    if (!exists) {
      db.put(key, encodeString(args[2] as string));
      notifySet(db, key, false);
    }
    reply.integer(exists ? 0 : 1);
  },
});

export const setex = stringCommand({
  name: 'setex',
  syntax: 'key seconds:integer value',
  deprecated: { since: '2.6.12', replacedBy: 'SET with EX' },
  arity: 4,
  flags: ['write', 'denyoom'],
  keys: oneKey('OW', 'update'),
  since: '2.0.0',
  summary: 'Sets a key to a string with a time to live in seconds.',
  complexity: 'O(1)',
  work: 'constant',
  prefetch: 'withoutValues',
  transactionRole: () => 'set',
  handler: ({ db, nowMs, effects }, args, reply) => {
    const key = args[1] as string;
    const deadlineMs = deadlineArgument(args[2] as string, 'EX', nowMs, 'setex');
    db.putUntil(key, encodeString(args[3] as string), deadlineMs);
    effects?.replace(setEffect(db, key, args[3] as string));
    notifySet(db, key, true);
    reply.ok();
  },
});

export const psetex = stringCommand({
  name: 'psetex',
  syntax: 'key milliseconds:integer value',
  deprecated: { since: '2.6.12', replacedBy: 'SET with PX' },
  arity: 4,
  flags: ['write', 'denyoom'],
  keys: oneKey('OW', 'update'),
  since: '2.6.0',
  summary: 'Sets a key to a string with a time to live in milliseconds.',
  complexity: 'O(1)',
  work: 'constant',
  prefetch: 'withoutValues',
  transactionRole: () => 'set',
  handler: ({ db, nowMs, effects }, args, reply) => {
    const key = args[1] as string;
    const deadlineMs = deadlineArgument(args[2] as string, 'PX', nowMs, 'psetex');
    db.putUntil(key, encodeString(args[3] as string), deadlineMs);
    effects?.replace(setEffect(db, key, args[3] as string));
    notifySet(db, key, true);
    reply.ok();
  },
});

export const getset = stringCommand({
  name: 'getset',
  syntax: 'key value',
  deprecated: { since: '6.2.0', replacedBy: 'SET with GET' },
  arity: 3,
  flags: ['write', 'denyoom', 'fast'],
  keys: oneKey('RW', 'access', 'update'),
  since: '1.0.0',
  summary: 'Sets a key to a string and returns its old value.',
  complexity: 'O(1)',
  work: 'constant',
  handler: ({ db }, args, reply) => {
    const key = args[1] as string;
    const old = stringAt(db, key);
    db.put(key, encodeString(args[2] as string));
    notifySet(db, key, false);
    reply.bulkOrNull(old);
  },
});
