import { copied, formatDouble, NameSet } from '@kiwi/datatypes';
import type { ReadonlySortedSetValue, ScoredMember } from '@kiwi/datatypes';
import { revision } from '@kiwi/keyspace';
import type { Revision } from '@kiwi/keyspace';
import { NullReply } from '@kiwi/resp-protocol';
import type { ReplySink } from '@kiwi/resp-protocol';
import { gatheringBudget } from '../limits/gathering.ts';
import { countArgument, integerArgumentBetween, timeoutArgument } from '../table/arguments.ts';
import { CommandError, syntaxError } from '../table/command-error.ts';
import type { CommandContext } from '../table/command-context.ts';
import { keyAt, sortedSetCommand } from '../table/definition.ts';
import { inCommands } from '../table/effects.ts';
import { positiveCount } from '../table/pop-first.ts';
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
  event = 'zrem',
): void {
  if (moved.length === 0) return reply.nullArray();
  const members = moved.map(([member]) => member);
  const elements = moved.map(([member, score]) => ({ member, score }));
  removeElements(context.db, source, members, event);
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

function moveFromEnd(
  context: CommandContext,
  keys: Keys,
  end: End,
  wanted: number,
  reply: ReplySink,
): void {
  const set = sourceOf(context, keys);
  if (set === undefined) return reply.nullArray();
  const count = Math.min(wanted, set.size);
  const start = end === 'min' ? 0 : set.size - count;
  const elements = elementsIn(context, keys[0], set, { start, count });
  const event = context.keyspace.revision >= revision.eighth ? `zpop${end}` : 'zrem';
  moveElements(context, keys, end === 'min' ? elements : elements.reverse(), reply, event);
}

function endOf(text = ''): End {
  const end = text.toLowerCase();
  if (end === 'min' || end === 'max') return end;
  throw syntaxError;
}

/** Reads the end of a call from this position on: `[COUNT count]`. */
function countOption(args: readonly string[], at: number, rules: Revision): number | undefined {
  if (args.length === at) return undefined;
  if (args.length !== at + 2 || args[at]?.toLowerCase() !== 'count') throw syntaxError;
  const text = args[at + 1] as string;
  return rules >= revision.eighth ? positiveCount(text) : countArgument(text);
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
    const rules = context.keyspace.revision;
    if (where.toLowerCase() !== 'byscore') {
      return moveFromEnd(context, keys, endOf(where), countOption(args, 4, rules) ?? 1, reply);
    }
    const countMax = countOption(args, 6, rules) ?? Infinity;
    const range = rangeArgument('score', min, max, rules);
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
    const end = endOf(args[3]);
    const wanted = countOption(args, 5, context.keyspace.revision) ?? 1;
    const timeoutMs = timeoutArgument(args[4] as string);
    const value = db.borrow(source);
    const isMissing = value === undefined || (blocking?.isRetry === true && !isSortedSet(value));
    const size = isMissing ? 0 : (sortedSetAt(db, source)?.size ?? 0);
    if (wanted === 0 || source === target) return reply.nullArray();
    const count =
      size === 0 ? 0 : (blocking?.grant(source, '', wanted, () => size, end === 'max') ?? wanted);
    if (count === 0) return blocking ? blocking.block([source], timeoutMs) : reply.nullArray();
    moveFromEnd(context, keys, end, count, reply);
  },
});

const noMembers = new CommandError('ERR Number of members must be a positive integer');
const wrongMemberCount = new CommandError(
  'ERR The `num-members` parameter must match the number of arguments',
);
const bothConditions = new CommandError(
  'ERR XX and NX options at the same time are not compatible',
);

/** Reads ZMOVEMEMBER, whose condition may stand on either side of the members. */
function memberArguments(args: readonly string[]) {
  let condition: string | null = null;
  let members: readonly string[] | null = null;
  for (let i = 3; i < args.length; i++) {
    const word = (args[i] as string).toLowerCase();
    if (word === 'members' && members === null && i + 1 < args.length) {
      const count = integerArgumentBetween(args[++i] as string, 1, Infinity, noMembers);
      members = args.slice(i + 1, i + 1 + count);
      if (members.length < count) throw wrongMemberCount;
      i += count;
    } else if (isCondition(word) && word !== condition) {
      if (condition !== null) throw bothConditions;
      condition = word;
    } else throw syntaxError;
  }
  if (members === null) throw syntaxError;
  return { condition, members };
}

const isCondition = (word = '') => /^[nx]x$/i.test(word);

const hasConditionLast = (args: readonly string[]) =>
  Number(args[4]) === args.length - 6 && isCondition(args.at(-1));

export const zmovemember = sortedSetCommand({
  ...common,
  name: 'zmovemember',
  syntax:
    'source#0 destination#1 [condition(NX | XX)] MEMBERS members{nummembers:integer member...}',
  arity: -6,
  revisionOf: (args) => (hasConditionLast(args) ? revision.eighth : revision.seventh),
  flags: ['write', 'denyoom'],
  summary: 'Moves members of a sorted set to another, with their scores.',
  handler: (context, args, reply) => {
    const keys = keysIn(args);
    const { condition, members } = memberArguments(args);
    const set = sourceOf(context, keys);
    let moved = [...new NameSet(members)].flatMap((member): ScoredMember[] => {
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
