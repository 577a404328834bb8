import { chunkBytes, ChunkedString, decodeString, encodeString, sliceOf } from '@kiwi/datatypes';
import { StringBytes } from '@kiwi/keyspace';
import { writeBulkBytes } from '@kiwi/resp-protocol';
import { growthWork } from '../limits/work.ts';
import { integerArgument } from '../table/arguments.ts';
import { CommandError } from '../table/command-error.ts';
import type { CommandHandler } from '../table/command.ts';
import { oneKey, stringCommand } from '../table/definition.ts';
import { StringEdit } from './string-edit.ts';
import {
  bytesOf,
  byteStringAt,
  checkStringBytes,
  chunkedAt,
  plainStringBytesMax,
  storedStringAt,
} from './string-value.ts';

/**
 * Negative offsets count from the end; -1 is the last byte. As in Redis, an offset before the start
 * of the string means its first byte, even as the end: `GETRANGE key 0 -100` of a shorter string
 * returns its first byte.
 */
const substring: CommandHandler = ({ db }, args, reply) => {
  // An offset above 2^53 need not be exact, because no string is that long.
  const start = Number(integerArgument(args[2] as string));
  const end = Number(integerArgument(args[3] as string));
  const value = byteStringAt(db, args[1] as string) ?? '';
  if (start < 0 && end < 0 && start > end) return reply.bulk('');
  const first = start < 0 ? Math.max(value.length + start, 0) : start;
  const last = end < 0 ? Math.max(value.length + end, 0) : end;
  const to = Math.min(last + 1, value.length);
  if (first >= to) reply.bulk('');
  else if (value instanceof StringBytes) {
    writeBulkBytes(reply, value.view, value.from + first, value.from + to);
  } else reply.bulk(sliceOf(value, first, to));
};

export const getrange = stringCommand({
  name: 'getrange',
  syntax: 'key start:integer end:integer',
  arity: 4,
  flags: ['readonly'],
  keys: oneKey('RO', 'access'),
  since: '2.4.0',
  summary: 'Returns a part of the string at a key, both ends included.',
  complexity: 'O(N) where N is the length of the part',
  work: 'constant',
  handler: substring,
});

export const substr = stringCommand({
  ...getrange,
  name: 'substr',
  since: '1.0.0',
  summary: 'Returns a part of the string at a key; the old name of GETRANGE.',
  deprecated: { since: '2.0.0', replacedBy: 'GETRANGE' },
});

const offsetOutOfRange = new CommandError('ERR offset is out of range');

export const setrange = stringCommand({
  name: 'setrange',
  syntax: 'key offset:integer value',
  arity: 4,
  flags: ['write', 'denyoom'],
  keys: oneKey('RW', 'update'),
  since: '2.2.0',
  summary: 'Overwrites a part of the string at a key. A short string is extended with zero bytes.',
  complexity: 'O(N) where N is the length of the new string',
  work: (context, args) => growthWork(context, args, 8 * Number(args[2])),
  handler: (context, args, reply) => {
    const { db } = context;
    const key = args[1] as string;
    const offset = Number(integerArgument(args[2] as string));
    const part = args[3] as string;
    if (offset < 0) throw offsetOutOfRange;
    const old = byteStringAt(db, key) ?? '';
    if (part === '') return reply.integer(old.length);
    checkStringBytes(offset + part.length);
    const chunks = Math.ceil(((offset % chunkBytes) + part.length) / chunkBytes);
    const edit = new StringEdit(context, key, old, offset + part.length, chunks);
    edit.write(offset, part);
    edit.finish();
    db.notify('$', 'setrange', key);
    reply.integer(edit.length);
  },
});

/** Join appended pieces after this many bytes. */
const ropeBytesMax = 1024;

export const append = stringCommand({
  name: 'append',
  syntax: 'key value',
  arity: 3,
  flags: ['write', 'denyoom', 'fast'],
  keys: oneKey('RW', 'insert'),
  since: '2.0.0',
  summary: 'Appends to the string at a key. Creates it if it does not exist.',
  complexity: 'O(1), amortised',
  work: 'constant',
  handler: ({ db }, args, reply) => {
    const key = args[1] as string;
    const tail = args[2] as string;
    const old = storedStringAt(db, key);
    if (old === undefined) {
      db.putKeepingTtl(key, encodeString(tail));
      db.notify('$', 'append', key);
      reply.integer(tail.length);
      return;
    }
    const length = bytesOf(old) + tail.length;
    checkStringBytes(length);
    if (typeof old === 'object') {
      chunkedAt(db, key).write(old.length, tail);
    } else {
      db.putKeepingTtl(key, joined(decodeString(old), tail, length));
    }
    db.notify('$', 'append', key);
    reply.integer(length);
  },
});

/**
 * Concatenates two strings. V8 represents the result as a rope, with a node of 32 bytes per APPEND,
 * and joins it when it is read. Reading it here from time to time limits the memory and time that
 * the rope takes.
 */
function joined(head: string, tail: string, length: number): string | ChunkedString {
  if (length > plainStringBytesMax) {
    const value = new ChunkedString(head);
    value.write(head.length, tail);
    return value;
  }
  const rope = head + tail;
  if (Math.floor(head.length / ropeBytesMax) !== Math.floor(length / ropeBytesMax)) {
    rope.charCodeAt(0);
  }
  return rope;
}
