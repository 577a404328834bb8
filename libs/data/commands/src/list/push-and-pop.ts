import { ListValue } from '@kiwi/datatypes';
import { wholeValueBytesMax } from '@kiwi/keyspace';
import type { ReplySink } from '@kiwi/resp-protocol';
import { needMemory, stringOverheadBytes } from '../limits/reserving.ts';
import { obeysSizeLimits, SizeBudget, tooManyElements } from '../limits/size-budget.ts';
import { countArgument, timeoutArgument, wrongArgumentCount } from '../table/arguments.ts';
import type { CommandContext } from '../table/command-context.ts';
import type { DataCommand } from '../table/command.ts';
import { listCommand, oneKey } from '../table/definition.ts';
import { multiPopArguments, popOfFirst, popOrWait } from '../table/pop-first.ts';
import type { Pop, PopRequest } from '../table/pop-first.ts';
import { listAt, listForWrite, popAt, push } from './list-at.ts';
import type { ListEnd } from './list-at.ts';

function pushing(name: string, end: ListEnd, since: string, onlyExisting: boolean): DataCommand {
  const where = end === 'left' ? 'the beginning' : 'the end';
  return listCommand({
    name,
    syntax: 'key element...',
    history: [[onlyExisting ? '4.0.0' : '2.4.0', 'Accepts several elements.']],
    arity: -3,
    flags: ['write', 'denyoom', 'fast'],
    keys: oneKey('RW', 'insert'),
    since,
    summary: onlyExisting
      ? `Adds elements at ${where} of a list that exists.`
      : `Adds elements at ${where} of a list, which is created when it does not exist.`,
    complexity: 'O(1) for each element.',
    work: 'constant',
    handler: ({ db }, args, reply) => {
      const key = args[1] as string;
      const existing = listForWrite(db, key);
      if (existing === undefined && onlyExisting) return reply.integer(0);
      const list = existing ?? new ListValue();
      for (let i = 2; i < args.length; i++) push(list, end, args[i] as string);
      if (existing === undefined) db.putKeepingTtl(key, list);
      db.notify('l', end === 'left' ? 'lpush' : 'rpush', key);
      reply.integer(list.size);
    },
  });
}

export const lpush = pushing('lpush', 'left', '1.0.0', false);

export const rpush = pushing('rpush', 'right', '1.0.0', false);

export const lpushx = pushing('lpushx', 'left', '2.2.0', true);

export const rpushx = pushing('rpushx', 'right', '2.2.0', true);

/** Pops from one end of a list. The reply is the key, and what `write` makes of the elements. */
function listPop(
  end: ListEnd,
  write: (elements: readonly string[], reply: ReplySink) => void,
): Pop<string> {
  return {
    type: 'list',
    isLast: end === 'right',
    take: ({ db }, key, count, reply) => {
      const elements = popAt(db, key, end, count);
      reply.array(2);
      reply.bulk(key);
      write(elements, reply);
      return elements;
    },
    // The element that was removed last returns first.
    putBack: (key, elements) => [end === 'left' ? 'LPUSH' : 'RPUSH', key, ...elements.toReversed()],
  };
}

/** Throws if the elements that a pop would take from its first list would not fit. */
export function checkPop(context: CommandContext, { keys, count }: PopRequest, end: ListEnd): void {
  if (count < 2) return;
  for (const key of keys) {
    const list = context.db.peek(key);
    if (typeof list !== 'object' || list.type !== 'list') continue;
    const taken = Math.min(count, list.size);
    const isSmall =
      !obeysSizeLimits(context) ||
      list.usageBytes + taken * stringOverheadBytes <= wholeValueBytesMax;
    if (isSmall) return needMemory(context, taken * stringOverheadBytes);
    const budget = new SizeBudget(context, () => tooManyElements(key));
    list.forRange(end === 'left' ? 0 : list.size - taken, taken, (one) => budget.spend(one));
    return;
  }
}

function popping(name: string, end: ListEnd): DataCommand {
  return listCommand({
    name,
    syntax: 'key [count:integer@6.2.0]',
    history: [['6.2.0', 'Accepts a count.']],
    arity: -2,
    flags: ['write', 'fast'],
    keys: oneKey('RW', 'access', 'delete'),
    since: '1.0.0',
    summary: `Takes elements from the ${end === 'left' ? 'beginning' : 'end'} of a list.`,
    complexity: 'O(N) where N is the number of elements returned.',
    work: 'constant',
    handler: (context, args, reply) => {
      const { db } = context;
      const key = args[1] as string;
      if (args.length > 3) throw wrongArgumentCount(name);
      if (args[2] === undefined) return reply.bulkOrNull(popAt(db, key, end, 1)[0]);
      const count = countArgument(args[2]);
      if (listAt(db, key) === undefined) return reply.nullArray();
      if (count === 0) return reply.array(0);
      checkPop(context, { keys: [key], count }, end);
      const elements = popAt(db, key, end, count);
      reply.array(elements.length);
      for (const element of elements) reply.bulk(element);
    },
  });
}

export const lpop = popping('lpop', 'left');

export const rpop = popping('rpop', 'right');

function blockingPop(name: string, end: ListEnd): DataCommand {
  const pop = listPop(end, ([element = ''], reply) => reply.bulk(element));
  return listCommand({
    name,
    syntax: 'key... timeout:double',
    history: [['6.0.0', 'The time-out may have a fraction.']],
    arity: -3,
    flags: ['write', 'blocking'],
    keys: [{ type: 'range', first: 1, last: -2, step: 1, flags: ['RW', 'access', 'delete'] }],
    since: '2.0.0',
    summary: `Takes the ${end === 'left' ? 'first' : 'last'} element of the first list that has one, and waits for it when there is none.`,
    complexity: 'O(N) where N is the number of keys.',
    waitsFor: { type: 'list' },
    work: 'constant',
    handler: (context, args, reply) => {
      const timeoutMs = timeoutArgument(args[args.length - 1] as string);
      const request = { keys: args.slice(1, -1), count: 1 };
      const popped = popOrWait(context, request, timeoutMs, pop, reply);
      if (popped !== null) context.effects?.replace([end === 'left' ? 'LPOP' : 'RPOP', popped.key]);
    },
  });
}

export const blpop = blockingPop('blpop', 'left');

export const brpop = blockingPop('brpop', 'right');

function multiPop(end: ListEnd): Pop<string> {
  return listPop(end, (elements, reply) => {
    reply.array(elements.length);
    for (const element of elements) reply.bulk(element);
  });
}

const ends = ['left', 'right'] as const;

export const lmpop = listCommand({
  name: 'lmpop',
  syntax: 'numkeys:integer key... where(LEFT | RIGHT) [COUNT count:integer]',
  arity: -4,
  flags: ['write', 'movablekeys'],
  keys: [{ type: 'keynum', count: 1, first: 2, step: 1, flags: ['RW', 'access', 'delete'] }],
  since: '7.0.0',
  summary: 'Removes and returns elements of the first list that is not empty.',
  complexity: 'O(N+M) where N is the number of keys and M that of elements returned.',
  work: 'constant',
  handler: (context, args, reply) => {
    const request = multiPopArguments(args, 1, ends);
    checkPop(context, request, request.where);
    if (popOfFirst(context, request, multiPop(request.where), reply) === null) reply.nullArray();
  },
});

export const blmpop = listCommand({
  name: 'blmpop',
  syntax: 'timeout:double numkeys:integer key... where(LEFT | RIGHT) [COUNT count:integer]',
  arity: -5,
  timeoutAt: 1,
  flags: ['write', 'blocking', 'movablekeys'],
  keys: [{ type: 'keynum', count: 2, first: 3, step: 1, flags: ['RW', 'access', 'delete'] }],
  since: '7.0.0',
  summary:
    'Removes and returns elements of the first list that is not empty. Blocks if there is none.',
  complexity: 'O(N+M) where N is the number of keys and M that of elements returned.',
  waitsFor: { type: 'list' },
  work: 'constant',
  handler: (context, args, reply) => {
    const request = multiPopArguments(args, 2, ends);
    const timeoutMs = timeoutArgument(args[1] as string);
    checkPop(context, request, request.where);
    const popped = popOrWait(context, request, timeoutMs, multiPop(request.where), reply);
    if (popped === null) return;
    const { key, count } = popped;
    context.effects?.replace(['LMPOP', '1', key, request.where, 'COUNT', String(count)]);
  },
});
