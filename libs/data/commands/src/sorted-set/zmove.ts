import { copied, formatDouble, NameSet } from '@kiwi/datatypes';
import type { ReadonlySortedSetValue, ScoredMember } from '@kiwi/datatypes';
import { revision } from '@kiwi/keyspace';
import { NullReply } from '@kiwi/resp-protocol';
import type { ReplySink } from '@kiwi/resp-protocol';
import { gatheringBudget } from '../limits/gathering.ts';
import { countArgument, integerArgumentBetween, timeoutArgument } from '../table/arguments.ts';
import { CommandError, syntaxError } from '../table/command-error.ts';
import type { CommandContext } from '../table/command.ts';
import { keyAt, sortedSetCommand } from '../table/definition.ts';
import { inCommands } from '../table/effects.ts';
import { rangeArgument } from './range-bounds.ts';
import type { RankRange } from './range-bounds.ts';
import { writeScore } from './score-reply.ts';
import { isSortedSet, sortedSetAt } from './sorted-set-at.ts';
import { addElements, noOptions, removeElements } from './zadd-and-zrem.ts';

type Keys = readonly [source: string, target: string];

const keysIn = ([, source = '', target = '']: readonly string[]): Keys => [source, target];

/** The source, if there is anything to move. Throws WRONGTYPE if either key has another type. */
function sourceOf({ db }: CommandContext, [source, target]: Keys) {
  if (sortedSetAt(db, source) === undefined || source === target) return undefined;
  sortedSetAt(db, target);
  return sortedSetAt(db, source);
}

/** Moves elements of the source with their scores, and replies with them. */
function moveElements(
  context: CommandContext,
  [source, target]: Keys,
  moved: readonly ScoredMember[],
  reply: ReplySink,
): void {
  if (moved.length === 0) return reply.nullArray();
  const members = moved.map(([member]) => member);
  const elements = moved.map(([member, score]) => ({ member, score }));
  removeElements(context.db, source, members);
  addElements(context, target, { options: noOptions, elements }, new NullReply());
  context.effects?.replaceAll([
    ...inCommands(['ZREM', source], members),
    ...inCommands(
      ['ZADD', target],
      moved.flatMap(([member, score]) => [formatDouble(score), member]),
    ),
  ]);
  reply.array(moved.length);
  for (const [member, score] of moved) {
    reply.array(2);
    reply.bulk(member);
    writeScore(reply, score);
  }
}

function elementsIn(
  context: CommandContext,
  key: string,
  set: ReadonlySortedSetValue,
  { start, count }: RankRange,
): ScoredMember[] {
  const elements: ScoredMember[] = [];
  const budget = gatheringBudget(context, key, set, count);
  set.forRange(start, count, (member, score) =>
    elements.push([copied(budget?.spend(member) ?? member), score]),
  );
  return elements;
}

type End = 'min' | 'max';

function elementsAtEnd(
  context: CommandContext,
  key: string,
  set: ReadonlySortedSetValue,
  end: End,
  wanted: number,
): ScoredMember[] {
  const count = Math.min(wanted, set.size);
  const start = end === 'min' ? 0 : set.size - count;
  const elements = elementsIn(context, key, set, { start, count });
  return end === 'min' ? elements : elements.reverse();
}

function endOf(text = ''): End {
  const end = text.toLowerCase();
  if (end === 'min' || end === 'max') return end;
  throw syntaxError;
}

/** Reads the end of a call from this position on: `[COUNT count]`. */
function countOption(args: readonly string[], at: number): number | undefined {
  if (args.length === at) return undefined;
  if (args.length !== at + 2 || args[at]?.toLowerCase() !== 'count') throw syntaxError;
  return countArgument(args[at + 1] as string);
}

const common = {
  keys: [keyAt(1, 'RW', 'access', 'delete'), keyAt(2, 'RW', 'update')],
  since: '8.12.0',
  revision: revision.seventh,
  complexity: 'O(M*log N) where N is the number of elements and M that of those moved.',
  work: 'constant',
} as const;

export const zmove = sortedSetCommand({
  ...common,
  name: 'zmove',
  syntax:
    'source#0 destination#1 where(MIN | MAX | BYSCORE range{min:double max:double}) ' +
    '[COUNT count:integer]',
  arity: -4,
  flags: ['write', 'denyoom'],
  summary: 'Moves the lowest or highest elements of a sorted set, or a range of them, to another.',
  handler: (context, args, reply) => {
    const keys = keysIn(args);
    const [, source = '', , where = '', min = '', max = ''] = args;
    if (where.toLowerCase() !== 'byscore') {
      const [end, count] = [endOf(where), countOption(args, 4) ?? 1];
      const set = sourceOf(context, keys);
      const moved = set === undefined ? [] : elementsAtEnd(context, source, set, end, count);
      return moveElements(context, keys, moved, reply);
    }
    const countMax = countOption(args, 6) ?? Infinity;
    const range = rangeArgument('score', min, max, context.keyspace.revision);
    const set = sourceOf(context, keys);
    if (set === undefined) return reply.nullArray();
    const { start, count } = range.stretchOf(set, false);
    const moved = elementsIn(context, source, set, { start, count: Math.min(count, countMax) });
    moveElements(context, keys, moved, reply);
  },
});

export const bzmove = sortedSetCommand({
  ...common,
  name: 'bzmove',
  syntax: 'source#0 destination#1 where(MIN | MAX) timeout:double [COUNT count:integer]',
  arity: -5,
  flags: ['write', 'denyoom', 'blocking'],
  summary: 'Moves the lowest or highest elements like ZMOVE. Blocks if there are none.',
  timeoutAt: 4,
  waitsFor: { type: 'zset' },
  handler: (context, args, reply) => {
    const { db, blocking } = context;
    const keys = keysIn(args);
    const [source, target] = keys;
    const [end, wanted] = [endOf(args[3]), countOption(args, 5) ?? 1];
    const timeoutMs = timeoutArgument(args[4] as string);
    const value = db.borrow(source);
    const isMissing = value === undefined || (blocking?.isRetry === true && !isSortedSet(value));
    const size = isMissing ? 0 : (sortedSetAt(db, source)?.size ?? 0);
    if (wanted === 0 || source === target) return reply.nullArray();
    const count = size === 0 ? 0 : (blocking?.grant(source, '', wanted, () => size) ?? wanted);
    if (count === 0) return blocking ? blocking.block([source], timeoutMs) : reply.nullArray();
    const set = sourceOf(context, keys) as ReadonlySortedSetValue;
    moveElements(context, keys, elementsAtEnd(context, source, set, end, count), reply);
  },
});

const wrongMemberCount = new CommandError(
  'ERR nummembers must be positive, and match the number of members',
);

export const zmovemember = sortedSetCommand({
  ...common,
  name: 'zmovemember',
  syntax:
    'source#0 destination#1 [condition(NX | XX)] MEMBERS members{nummembers:integer member...}',
  arity: -6,
  flags: ['write', 'denyoom'],
  summary: 'Moves members of a sorted set to another, with their scores.',
  handler: (context, args, reply) => {
    const keys = keysIn(args);
    const word = (args[3] as string).toLowerCase();
    const condition = word === 'nx' || word === 'xx' ? word : null;
    const first = condition === null ? 5 : 6;
    if (args[first - 2]?.toLowerCase() !== 'members') throw syntaxError;
    const count = Math.max(1, args.length - first);
    integerArgumentBetween(args[first - 1] as string, count, args.length - first, wrongMemberCount);
    const set = sourceOf(context, keys);
    let moved = [...new NameSet(args.slice(first))].flatMap((member): ScoredMember[] => {
      const score = set?.scoreOf(member);
      return score === undefined ? [] : [[member, score]];
    });
    if (condition !== null && moved.length > 0) {
      const target = sortedSetAt(context.db, keys[1]);
      const isWanted = condition === 'xx';
      moved = moved.filter(([member]) => (target?.scoreOf(member) !== undefined) === isWanted);
    }
    moveElements(context, keys, moved, reply);
  },
});
