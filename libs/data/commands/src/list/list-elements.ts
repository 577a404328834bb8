import { int64Max } from '@kiwi/datatypes';
import type { ListValue } from '@kiwi/datatypes';
import { ReplyBudget } from '../limits/size-budget.ts';
import { perElement } from '../limits/work.ts';
import { integerArgument } from '../table/arguments.ts';
import { CommandError, noSuchKey, syntaxError } from '../table/command-error.ts';
import { listCommand, oneKey } from '../table/definition.ts';
import { ElementReply } from '../table/element-reply.ts';
import { lengthReader } from '../table/length-reader.ts';
import { deleteEmptyList, listAt, listForWrite } from './list-at.ts';

export const lindex = listCommand({
  name: 'lindex',
  syntax: 'key index:integer',
  arity: 3,
  flags: ['readonly'],
  keys: oneKey('RO', 'access'),
  since: '1.0.0',
  summary: 'Returns the element at an index of a list.',
  complexity: 'O(log N) where N is the number of elements; O(1) near both ends.',
  work: 'constant',
  handler: ({ db }, args, reply) => {
    const list = listAt(db, args[1] as string);
    if (list === undefined) return reply.null();
    const index = Number(integerArgument(args[2] as string));
    const position = index < 0 ? list.size + index : index;
    if (position < 0 || position >= list.size) reply.null();
    else list.writeRange(position, 1, new ElementReply(reply));
  },
});

const indexOutOfRange = new CommandError('ERR index out of range');

export const lset = listCommand({
  name: 'lset',
  syntax: 'key index:integer element',
  arity: 4,
  flags: ['write', 'denyoom'],
  keys: oneKey('RW', 'update'),
  since: '1.0.0',
  summary: 'Replaces the element at an index of a list.',
  complexity: 'O(log N) where N is the number of elements; O(1) near both ends.',
  work: 'constant',
  handler: ({ db }, args, reply) => {
    const [, key = '', indexText = '', element = ''] = args;
    const list = listAt(db, key);
    if (list === undefined) throw noSuchKey;
    const index = Number(integerArgument(indexText));
    const position = index < 0 ? list.size + index : index;
    if (position < 0 || position >= list.size) throw indexOutOfRange;
    listForWrite(db, key)?.set(position, element);
    db.notify('l', 'lset', key);
    reply.ok();
  },
});

export const linsert = listCommand({
  name: 'linsert',
  syntax: 'key where(BEFORE | AFTER) pivot element',
  arity: 5,
  flags: ['write', 'denyoom'],
  keys: oneKey('RW', 'insert'),
  since: '2.2.0',
  summary: 'Inserts an element before or after the first one that equals the pivot.',
  complexity: 'O(N) where N is the number of elements before the pivot.',
  work: perElement(2),
  handler: ({ db }, args, reply) => {
    const [, key = '', where = '', pivot = '', element = ''] = args;
    const side = where.toLowerCase();
    if (side !== 'before' && side !== 'after') throw syntaxError;
    const list = listAt(db, key);
    if (list === undefined) return reply.integer(0);
    const [position] = list.positionsOf(pivot, false, { limit: 1 });
    if (position === undefined) return reply.integer(-1);
    listForWrite(db, key)?.insert(side === 'before' ? position : position + 1, element);
    db.notify('l', 'linsert', key);
    reply.integer(list.size);
  },
});

export const lrem = listCommand({
  name: 'lrem',
  syntax: 'key count:integer element',
  arity: 4,
  flags: ['write'],
  keys: oneKey('RW', 'delete'),
  since: '1.0.0',
  summary: 'Removes elements that equal a value, from one end of a list or all of them.',
  complexity: 'O(N+M log N) where N is the number of elements and M that of those removed.',
  work: perElement(4),
  handler: ({ db }, args, reply) => {
    const [, key = '', countText = '', element = ''] = args;
    const count = Number(integerArgument(countText));
    const limit = count === 0 ? Infinity : Math.abs(count);
    const found = listAt(db, key)?.positionsOf(element, count < 0, { limit }) ?? [];
    if (found.length > 0) {
      const list = listForWrite(db, key) as ListValue;
      // Remove from the end, so that earlier positions stay valid.
      for (const position of count < 0 ? found : found.reverse()) list.removeRange(position, 1);
      db.notify('l', 'lrem', key);
      deleteEmptyList(db, key, list);
    }
    reply.integer(found.length);
  },
});

const rankIsZero = new CommandError(
  "ERR RANK can't be zero: use 1 to start from the first match, 2 from the second ... " +
    'or use negative to start from the end of the list',
);
const rankOutOfRange = new CommandError(
  `ERR value is out of range, value must between -${int64Max} and ${int64Max}`,
);

interface PositionOptions {
  rank: number;
  /** Null without COUNT: reply with a single position. */
  count: number | null;
  lookedAtMax: number;
}

function notNegative(text: string, option: string): number {
  const error = new CommandError(`ERR ${option} can't be negative`);
  const value = Number(integerArgument(text, error));
  if (value < 0) throw error;
  return value;
}

function rankArgument(text: string): number {
  const rank = integerArgument(text);
  if (rank < -int64Max) throw rankOutOfRange;
  if (rank === 0) throw rankIsZero;
  return Number(rank);
}

function optionsOf(args: readonly string[]): PositionOptions {
  const options: PositionOptions = { rank: 1, count: null, lookedAtMax: Infinity };
  for (let i = 3; i < args.length; i += 2) {
    const value = args[i + 1];
    if (value === undefined) throw syntaxError;
    switch ((args[i] as string).toLowerCase()) {
      case 'rank':
        options.rank = rankArgument(value);
        break;
      case 'count':
        options.count = notNegative(value, 'COUNT');
        break;
      case 'maxlen': {
        const length = notNegative(value, 'MAXLEN');
        options.lookedAtMax = length === 0 ? Infinity : length;
        break;
      }
      default:
        throw syntaxError;
    }
  }
  return options;
}

export const lpos = listCommand({
  name: 'lpos',
  syntax: 'key element [RANK rank:integer] [COUNT num-matches:integer] [MAXLEN len:integer]',
  arity: -3,
  flags: ['readonly'],
  keys: oneKey('RO', 'access'),
  since: '6.0.6',
  summary: 'Returns the indexes of elements that equal a value.',
  complexity: 'O(N) where N is the number of elements looked at.',
  work: perElement(2),
  handler: ({ db }, args, reply) => {
    const [, key = '', element = ''] = args;
    const { rank, count, lookedAtMax } = optionsOf(args);
    const list = listAt(db, key);
    const limit = count === null ? 1 : count === 0 ? Infinity : count;
    const skip = Math.abs(rank) - 1;
    const found = list?.positionsOf(element, rank < 0, { skip, limit, lookedAtMax }) ?? [];
    if (count === null) {
      if (found[0] === undefined) reply.null();
      else reply.integer(found[0]);
      return;
    }
    reply.array(found.length);
    for (const position of found) reply.integer(position);
  },
});

/** A range of list positions. */
export interface ListRange {
  readonly start: number;
  readonly count: number;
}

/** The positions between two indexes, both inclusive. Negative ones count from the end. */
function rangeOf(first: number, last: number, size: number): ListRange {
  const start = Math.max(0, first < 0 ? size + first : first);
  const end = Math.min(size - 1, last < 0 ? size + last : last);
  return start > end ? { start: 0, count: 0 } : { start, count: end - start + 1 };
}

export const lrange = listCommand({
  name: 'lrange',
  syntax: 'key start:integer stop:integer',
  arity: 4,
  flags: ['readonly'],
  keys: oneKey('RO', 'access'),
  since: '1.0.0',
  summary: 'Returns the elements of a list between two indexes.',
  complexity: 'O(log S+N) where S is the size of the list and N the number of elements returned.',
  work: 'constant',
  handler: (context, args, reply) => {
    const first = Number(integerArgument(args[2] as string));
    const last = Number(integerArgument(args[3] as string));
    const list = listAt(context.db, args[1] as string);
    const { start, count } = rangeOf(first, last, list?.size ?? 0);
    const budget = new ReplyBudget(context, 'Ask for a shorter range.');
    reply.array(count);
    list?.writeRange(start, count, new ElementReply(reply, budget));
  },
});

export const ltrim = listCommand({
  name: 'ltrim',
  syntax: 'key start:integer stop:integer',
  arity: 4,
  flags: ['write'],
  keys: oneKey('RW', 'delete'),
  since: '1.0.0',
  summary: 'Removes the elements outside of a range of indexes.',
  complexity: 'O(N) where N is the number of elements removed.',
  work: 'constant',
  handler: ({ db }, args, reply) => {
    const [, key = '', firstText = '', lastText = ''] = args;
    const first = Number(integerArgument(firstText));
    const last = Number(integerArgument(lastText));
    const list = listForWrite(db, key);
    if (list !== undefined) {
      const { start, count } = rangeOf(first, last, list.size);
      trim(list, start, count);
      db.notify('l', 'ltrim', key);
      deleteEmptyList(db, key, list);
    }
    reply.ok();
  },
});

function trim(list: ListValue, start: number, count: number): void {
  const end = start + count;
  list.removeRange(end, list.size - end);
  list.removeRange(0, start);
}

export const llen = listCommand({
  name: 'llen',
  syntax: 'key',
  arity: 2,
  flags: ['readonly', 'fast'],
  keys: oneKey('RO'),
  since: '1.0.0',
  summary: 'Returns the number of elements of a list.',
  complexity: 'O(1)',
  work: 'constant',
  ...lengthReader('list'),
});
