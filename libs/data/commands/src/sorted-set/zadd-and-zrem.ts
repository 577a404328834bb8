import { SortedSetValue, storedScore } from '@kiwi/datatypes';
import type { Database } from '@kiwi/keyspace';
import type { ReplySink } from '@kiwi/resp-protocol';
import { doubleArgument } from '../table/arguments.ts';
import { CommandError, syntaxError } from '../table/command-error.ts';
import type { CommandContext } from '../table/command-context.ts';
import type { DataCommand } from '../table/command.ts';
import { oneKey, sortedSetCommand } from '../table/definition.ts';
import { rangeArgument } from './range-bounds.ts';
import type { RangeKind } from './range-bounds.ts';
import { writeScore } from './score-reply.ts';
import { removeRangeAt, sortedSetAt, sortedSetForWrite } from './sorted-set-at.ts';
import type { WritableSortedSet } from './sorted-set-at.ts';

const nxWithXx = new CommandError('ERR XX and NX options at the same time are not compatible');
const conflictingComparisons = new CommandError(
  'ERR GT, LT, and/or NX options at the same time are not compatible',
);
const oneIncrement = new CommandError('ERR INCR option supports a single increment-element pair');
const notANumber = new CommandError('ERR resulting score is not a number (NaN)');

const optionNames = ['nx', 'xx', 'gt', 'lt', 'ch', 'incr'] as const;
export type AdditionOption = (typeof optionNames)[number];
type Options = Readonly<Record<AdditionOption, boolean>>;
export const noOptions: Options = {
  nx: false,
  xx: false,
  gt: false,
  lt: false,
  ch: false,
  incr: false,
};
const onlyIncrement: Options = { ...noOptions, incr: true };

/** Elements to add, with the options. */
export interface Addition {
  readonly options: Options;
  readonly elements: readonly { readonly member: string; readonly score: number }[];
}

function optionOf(text = ''): AdditionOption | undefined {
  // Most scores begin with a digit or a sign, and those come before the letters.
  if (text < 'A') return undefined;
  const word = text.toLowerCase();
  return optionNames.find((name) => name === word);
}

/** Reads the options and the pairs after the key. */
function additionOf(args: readonly string[], isIncrement: boolean): Addition {
  let options = isIncrement ? onlyIncrement : noOptions;
  let first = 2;
  for (;;) {
    const option = optionOf(args[first]);
    if (option === undefined) break;
    if (!options[option]) options = { ...options, [option]: true };
    first++;
  }
  if (first === args.length || (args.length - first) % 2 !== 0) throw syntaxError;
  if (options !== noOptions) checkOptions(options, (args.length - first) / 2);
  const elements = [];
  for (let i = first; i < args.length; i += 2) {
    elements.push({ member: args[i + 1] as string, score: doubleArgument(args[i] as string) });
  }
  return { options, elements };
}

function checkOptions(options: Options, elementCount: number): void {
  if (options.nx && options.xx) throw nxWithXx;
  if (Number(options.nx) + Number(options.gt) + Number(options.lt) > 1)
    throw conflictingComparisons;
  if (options.incr && elementCount > 1) throw oneIncrement;
}

/**
 * The new score of an element, or null when the options forbid the change. Throws when infinities
 * of both signs are added.
 */
function newScore(former: number | undefined, score: number, options: Options): number | null {
  if (former === undefined) return options.xx ? null : score;
  if (options.nx) return null;
  const next = options.incr ? former + score : score;
  if (Number.isNaN(next)) throw notANumber;
  if (options.lt && next >= former) return null;
  return options.gt && next <= former ? null : next;
}

/** Adds elements to the set at a key and writes ZADD's reply. Throws WRONGTYPE for another type. */
export function addElements(
  { db }: CommandContext,
  key: string,
  { options, elements }: Addition,
  reply: ReplySink,
): void {
  const existing = sortedSetAt(db, key);
  let added = 0;
  let updated = 0;
  let last: number | null = null;
  let set: WritableSortedSet | undefined;
  for (const { member, score } of elements) {
    const former: number | undefined = (set ?? existing)?.scoreOf(member);
    last = newScore(former, score, options);
    if (last === null || last === former) continue;
    if (former === undefined) added++;
    else updated++;
    // Get the set for writing only now, because an unchanged set must not count as changed.
    set ??= sortedSetForWrite(db, key) ?? new SortedSetValue();
    set.set(member, storedScore(set, member, last));
  }
  if (existing === undefined && set !== undefined) db.putKeepingTtl(key, set);
  if (set !== undefined) db.notify('z', options.incr ? 'zincr' : 'zadd', key);
  if (!options.incr) reply.integer(options.ch ? added + updated : added);
  else if (last === null) reply.null();
  else writeScore(reply, last);
}

const common = {
  flags: ['write', 'denyoom', 'fast'],
  since: '1.2.0',
  work: 'constant',
} as const;

export const zadd = sortedSetCommand({
  ...common,
  name: 'zadd',
  syntax:
    'key [condition(NX | XX)@3.0.2] [comparison(GT | LT)@6.2.0] [change="CH"@3.0.2] ' +
    '[increment="INCR"@3.0.2] data{score:double member}...',
  history: [
    ['2.4.0', 'Accepts several elements.'],
    ['3.0.2', 'Accepts XX, NX, CH and INCR.'],
    ['6.2.0', 'Accepts GT and LT.'],
  ],
  arity: -4,
  keys: oneKey('RW', 'update'),
  summary: 'Adds members to a sorted set, or updates their scores.',
  complexity: 'O(log N) for each element, where N is the number of elements.',
  handler: (context, args, reply) => {
    addElements(context, args[1] as string, additionOf(args, false), reply);
  },
});

export const zincrby = sortedSetCommand({
  ...common,
  name: 'zincrby',
  syntax: 'key increment:integer member',
  arity: 4,
  keys: oneKey('RW', 'access', 'update'),
  summary: 'Adds to the score of a member. A missing member counts as 0.',
  complexity: 'O(log N) where N is the number of elements.',
  // As in Redis, an increment that equals an option of ZADD is read as this option.
  handler: (context, args, reply) => {
    addElements(context, args[1] as string, additionOf(args, true), reply);
  },
});

export const zrem = sortedSetCommand({
  name: 'zrem',
  syntax: 'key member...',
  history: [['2.4.0', 'Accepts several members.']],
  arity: -3,
  flags: ['write', 'fast'],
  keys: oneKey('RW', 'delete'),
  since: '1.2.0',
  summary: 'Removes members from a sorted set. Deletes the key if none is left.',
  complexity: 'O(M*log N) where N is the number of elements and M that of those to remove.',
  work: 'constant',
  handler: ({ db }, args, reply) =>
    reply.integer(removeElements(db, args[1] as string, args.slice(2))),
});

/** Returns how many of the members were in the set. Deletes the key if none is left. */
export function removeElements(
  db: Database,
  key: string,
  members: readonly string[],
  event = 'zrem',
): number {
  const found = sortedSetAt(db, key);
  const isChange = members.some((member) => found?.scoreOf(member) !== undefined);
  const set = isChange ? sortedSetForWrite(db, key) : undefined;
  let removed = 0;
  if (set !== undefined) for (const member of members) if (set.delete(member)) removed++;
  if (removed > 0) db.notify('z', event, key);
  if (set?.size === 0) {
    db.delete(key);
    db.notify('g', 'del', key);
  }
  return removed;
}

function removing(name: string, kind: RangeKind, since: string, what: string): DataCommand {
  const types = { rank: ':integer', score: ':double', lex: '' };
  const [low, high] = kind === 'rank' ? ['start', 'stop'] : ['min', 'max'];
  return sortedSetCommand({
    name,
    syntax: `key ${low}${types[kind]} ${high}${types[kind]}`,
    arity: 4,
    flags: ['write'],
    keys: oneKey('RW', 'delete'),
    since,
    summary: `Removes the elements of a sorted set within a range of ${what}.`,
    complexity: 'O(log N + M) where N is the number of elements and M that of those removed.',
    work: 'constant',
    handler: ({ db, keyspace }, args, reply) => {
      const [, key = '', min = '', max = ''] = args;
      const range = rangeArgument(kind, min, max, keyspace.revision);
      const set = sortedSetAt(db, key);
      const { start, count } = set === undefined ? nothing : range.stretchOf(set, false);
      removeRangeAt(db, key, start, count, name);
      reply.integer(count);
    },
  });
}

const nothing = { start: 0, count: 0 };

export const zremrangebyrank = removing('zremrangebyrank', 'rank', '2.0.0', 'positions');
export const zremrangebyscore = removing('zremrangebyscore', 'score', '1.2.0', 'scores');
export const zremrangebylex = removing('zremrangebylex', 'lex', '2.8.9', 'members of equal scores');
