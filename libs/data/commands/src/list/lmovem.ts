import { copied, ListValue } from '@kiwi/datatypes';
import { revision } from '@kiwi/keyspace';
import type { ReplySink } from '@kiwi/resp-protocol';
import { timeoutArgument } from '../table/arguments.ts';
import { syntaxError, wrongType } from '../table/command-error.ts';
import type { CommandContext } from '../table/command-context.ts';
import { listCommand } from '../table/definition.ts';
import { deadlineEffect, inCommands } from '../table/effects.ts';
import { positiveCount } from '../table/pop-first.ts';
import type { Want } from '../table/want.ts';
import { isList, listAt, listEnd, listForWrite, push } from './list-at.ts';
import { keys } from './lmove.ts';
import type { Move } from './lmove.ts';
import { checkPop } from './push-and-pop.ts';

interface MultiMove extends Move {
  readonly count: number;
  /** Whether it moves nothing unless there are `count` elements. */
  readonly isExact: boolean;
  /** Whether the elements keep their order. Otherwise each is pushed as it is popped. */
  readonly isBulk: boolean;
}

/** Reads a call whose `[COUNT count | EXACTLY count] [OBO | BULK]` begins at `optionsAt`. */
function multiMoveOf(args: readonly string[], optionsAt: number): MultiMove {
  const [, source = '', target = ''] = args;
  const move = { source, target, from: listEnd(args[3]), to: listEnd(args[4]) };
  if (args.length === optionsAt) return { ...move, count: 1, isExact: false, isBulk: false };
  if (args.length !== optionsAt + 3) throw syntaxError;
  const [amount, count = '', order] = args.slice(optionsAt).map((word) => word.toLowerCase());
  if (amount !== 'count' && amount !== 'exactly') throw syntaxError;
  if (order !== 'obo' && order !== 'bulk') throw syntaxError;
  const options = { isExact: amount === 'exactly', isBulk: order === 'bulk' };
  return { ...move, count: positiveCount(count), ...options };
}

/** How many elements a call may take from its source now. */
function availableTo({ db, blocking }: CommandContext, move: MultiMove): number {
  const { source, count, isExact } = move;
  const value = db.borrow(source);
  if (value === undefined) return 0;
  if (!isList(value)) {
    if (blocking?.isRetry === true) return 0;
    throw wrongType;
  }
  const { size } = value;
  if (isExact && size < count) return 0;
  const wanted = Math.min(count, size);
  // Elements that are reserved for earlier clients must not complete an exact count.
  const counted = (countMax: number) => (isExact && size < countMax ? 0 : size);
  return blocking?.grant(source, '', wanted, counted, move.from === 'right') ?? wanted;
}

/** Moves so many elements, and replies with them in the order that they have in the target. */
function moveElements(context: CommandContext, move: MultiMove, count: number, reply: ReplySink) {
  const { db, effects } = context;
  const { source, target, from, to, isBulk } = move;
  listAt(db, target);
  checkPop(context, { keys: [source], count }, from);
  const list = listForWrite(db, source) as ListValue;
  const elements = list.popSeveral(from === 'left', count).map(copied);
  if (isBulk && from === to) elements.reverse();
  const isEmptied = list.size === 0 && source !== target;
  const existing = source === target ? list : listForWrite(db, target);
  const targetList = existing ?? new ListValue();
  for (const element of elements) push(targetList, to, element);
  if (existing === undefined) db.putKeepingTtl(target, targetList);
  const pushName = to === 'left' ? 'lpush' : 'rpush';
  const popName = from === 'left' ? 'lpop' : 'rpop';
  db.notify('l', pushName, target);
  db.notify('l', popName, source);
  if (isEmptied && db.delete(source)) db.notify('g', 'del', source);
  effects?.replaceAll([
    [popName.toUpperCase(), source, String(count)],
    ...inCommands([pushName.toUpperCase(), target], elements),
    // On a replica, the pop may delete the key together with its TTL.
    ...(source === target ? [deadlineEffect(db, source)] : []),
  ]);
  reply.array(count);
  for (const element of to === 'left' ? elements.toReversed() : elements) reply.bulk(element);
}

function wantOf(args: readonly string[]): Want {
  const { count, isExact } = multiMoveOf(args, 6);
  return { kind: 'elements', exactCount: isExact ? count : null };
}

const ends = 'source#0 destination#1 wherefrom(LEFT | RIGHT) whereto(LEFT | RIGHT)';
const howMany =
  '[how-many{selector(COUNT count:integer | EXACTLY exactly:integer) ordering(OBO | BULK)}]';

const common = {
  keys,
  since: '8.10.0',
  revision: revision.seventh,
  complexity: 'O(N) where N is the number of elements moved.',
  work: 'constant',
} as const;

export const lmovem = listCommand({
  ...common,
  name: 'lmovem',
  syntax: `${ends} ${howMany}`,
  arity: -5,
  flags: ['write', 'denyoom'],
  summary: 'Moves up to, or exactly, a number of elements from an end of a list to another list.',
  handler: (context, args, reply) => {
    const move = multiMoveOf(args, 5);
    const count = availableTo(context, move);
    if (count === 0) reply.nullArray();
    else moveElements(context, move, count, reply);
  },
});

export const blmovem = listCommand({
  ...common,
  name: 'blmovem',
  syntax: `${ends} timeout:double ${howMany}`,
  arity: -6,
  flags: ['write', 'denyoom', 'blocking'],
  summary: 'Moves elements like LMOVEM. Blocks until there are enough.',
  timeoutAt: 5,
  waitsFor: { type: 'list', wantOf },
  handler: (context, args, reply) => {
    const move = multiMoveOf(args, 6);
    const timeoutMs = timeoutArgument(args[5] as string);
    const count = availableTo(context, move);
    if (count > 0) moveElements(context, move, count, reply);
    else if (context.blocking === null) reply.nullArray();
    else context.blocking.block([move.source], timeoutMs);
  },
});
