import { StringBytes } from '@kiwi/keyspace';
import type { Database } from '@kiwi/keyspace';
import { writeBulkBytes, writeBulkInteger } from '@kiwi/resp-protocol';
import type { ReplySink } from '@kiwi/resp-protocol';
import { wrongType } from '../table/command-error.ts';
import { deadlineArgument, setDeadlineOrDelete } from '../table/arguments.ts';
import { keyAt, oneKey, stringCommand } from '../table/definition.ts';
import { deadlineEffect } from '../table/effects.ts';
import { lengthReader } from '../table/length-reader.ts';
import { parseExtendedOptions } from './extended-options.ts';
import { stringAt } from './string-value.ts';

/**
 * Writes the string at a key, or null. Returns its length, or 0 for a number. For another type,
 * it writes nothing and returns -1.
 */
export function replyWithString(db: Database, key: string, reply: ReplySink): number {
  const value = db.lookupBytes(key);
  if (value instanceof StringBytes) {
    writeBulkBytes(reply, value.view, value.from, value.to);
    return value.to - value.from;
  }
  if (value === undefined) reply.null();
  else if (typeof value === 'number') writeBulkInteger(reply, value);
  else if (typeof value === 'string' || value.type === 'string') {
    reply.bulk(value.toString());
    return value.length;
  } else return -1;
  return 0;
}

export const get = stringCommand({
  name: 'get',
  syntax: 'key',
  arity: 2,
  flags: ['readonly', 'fast'],
  keys: oneKey('RO', 'access'),
  since: '1.0.0',
  summary: 'Returns the string at a key.',
  complexity: 'O(1)',
  work: 'constant',
  handler: (context, args, reply) => {
    if (replyWithString(context.db, args[1] as string, reply) < 0) throw wrongType;
  },
});

export const getdel = stringCommand({
  name: 'getdel',
  syntax: 'key',
  arity: 2,
  flags: ['write', 'fast'],
  keys: oneKey('RW', 'access', 'delete'),
  since: '6.2.0',
  summary: 'Returns the string at a key and deletes the key.',
  complexity: 'O(1)',
  work: 'constant',
  handler: ({ db }, args, reply) => {
    const key = args[1] as string;
    const value = stringAt(db, key);
    if (value !== undefined) {
      db.delete(key);
      db.notify('g', 'del', key);
    }
    reply.bulkOrNull(value);
  },
});

export const strlen = stringCommand({
  name: 'strlen',
  syntax: 'key',
  arity: 2,
  flags: ['readonly', 'fast'],
  keys: oneKey('RO'),
  since: '2.2.0',
  summary: 'Returns the length of the string at a key in bytes.',
  complexity: 'O(1)',
  work: 'constant',
  ...lengthReader('string'),
});

export const getex = stringCommand({
  name: 'getex',
  syntax:
    'key [expiration(EX seconds:integer | PX milliseconds:integer ' +
    '| EXAT unix-time-seconds:unix-time | PXAT unix-time-milliseconds:unix-time ' +
    '| PERSIST)]',
  arity: -2,
  flags: ['write', 'fast'],
  keys: [{ ...keyAt(1, 'RW', 'access', 'update'), notes: 'Setting a TTL counts as a write.' }],
  since: '6.2.0',
  summary: 'Returns the string at a key and sets, changes or removes its time to live.',
  complexity: 'O(1)',
  work: 'constant',
  handler: ({ db, nowMs, effects }, args, reply) => {
    const key = args[1] as string;
    const options = parseExtendedOptions(args, 2, 'GETEX');
    const value = stringAt(db, key);
    if (value === undefined) return reply.null();
    if (options.expiryUnit !== null) {
      const deadlineMs = deadlineArgument(options.expiryText, options.expiryUnit, nowMs, 'getex');
      setDeadlineOrDelete(db, key, deadlineMs);
    } else if (options.persist && db.clearDeadline(key)) {
      db.notify('g', 'persist', key);
    }
    effects?.replace(deadlineEffect(db, key));
    reply.bulk(value);
  },
});
