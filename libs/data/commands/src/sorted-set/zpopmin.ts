import { formatDouble } from '@kiwi/datatypes';
import type { ScoredMember } from '@kiwi/datatypes';
import type { ReplySink } from '@kiwi/resp-protocol';
import { gatheringBudget } from '../limits/gathering.ts';
import { countArgument, timeoutArgument } from '../table/arguments.ts';
import { syntaxError } from '../table/command-error.ts';
import type { CommandContext } from '../table/command-context.ts';
import type { DataCommand } from '../table/command.ts';
import { oneKey, sortedSetCommand } from '../table/definition.ts';
import { multiPopArguments, popOfFirst, popOrWait } from '../table/pop-first.ts';
import type { Pop } from '../table/pop-first.ts';
import { beginElements, writeScore } from './score-reply.ts';
import { removeRangeAt, sortedSetAt } from './sorted-set-at.ts';

/** An end of a sorted set. */
type ScoreEnd = 'min' | 'max';

/**
 * Removes up to `count` elements from one end of an existing set. Deletes the key when the set
 * becomes empty.
 */
function popAt(context: CommandContext, key: string, end: ScoreEnd, count: number): ScoredMember[] {
  const { db } = context;
  const set = sortedSetAt(db, key);
  if (set === undefined) return [];
  const taken = Math.min(count, set.size);
  const start = end === 'min' ? 0 : set.size - taken;
  const popped: ScoredMember[] = [];
  const budget = gatheringBudget(context, key, set, taken);
  set.forRange(start, taken, (member, score) =>
    popped.push([budget?.spend(member) ?? member, score]),
  );
  removeRangeAt(db, key, start, taken, end === 'min' ? 'zpopmin' : 'zpopmax');
  return end === 'min' ? popped : popped.reverse();
}

function popping(name: string, end: ScoreEnd): DataCommand {
  return sortedSetCommand({
    name,
    syntax: 'key [count:integer]',
    arity: -2,
    flags: ['write', 'fast'],
    keys: oneKey('RW', 'access', 'delete'),
    since: '5.0.0',
    summary: `Takes the elements with the ${end === 'min' ? 'lowest' : 'highest'} scores out of a sorted set.`,
    complexity: 'O(M*log N) where N is the number of elements and M that of those returned.',
    work: 'constant',
    handler: (context, args, reply) => {
      if (args.length > 3) throw syntaxError;
      const count = args[2] === undefined ? null : countArgument(args[2]);
      const elements = popAt(context, args[1] as string, end, count ?? 1);
      if (count !== null) {
        const array = beginElements(reply, elements.length, true);
        for (const element of elements) array.element(element);
        return;
      }
      const [element] = elements;
      reply.array(element === undefined ? 0 : 2);
      if (element === undefined) return;
      reply.bulk(element[0]);
      writeScore(reply, element[1]);
    },
  });
}

export const zpopmin = popping('zpopmin', 'min');

export const zpopmax = popping('zpopmax', 'max');

function blockingPop(name: string, end: ScoreEnd): DataCommand {
  const pop = sortedSetPop(end, (key, [[member, score] = ['', 0]], reply) => {
    reply.array(3);
    reply.bulk(key);
    reply.bulk(member);
    writeScore(reply, score);
  });
  return sortedSetCommand({
    name,
    syntax: 'key... timeout:double',
    history: [['6.0.0', 'Accepts a time-out with fractions.']],
    arity: -3,
    flags: ['write', 'blocking', 'fast'],
    keys: [{ type: 'range', first: 1, last: -2, step: 1, flags: ['RW', 'access', 'delete'] }],
    since: '5.0.0',
    summary: `Takes the element with the ${end === 'min' ? 'lowest' : 'highest'} score out of the first sorted set that there is, and waits for one when there is none.`,
    complexity: 'O(log N) where N is the number of elements.',
    waitsFor: { type: 'zset' },
    work: 'constant',
    handler: (context, args, reply) => {
      const timeoutMs = timeoutArgument(args[args.length - 1] as string);
      const request = { keys: args.slice(1, -1), count: 1 };
      const popped = popOrWait(context, request, timeoutMs, pop, reply);
      if (popped === null) return;
      context.effects?.replace([end === 'min' ? 'ZPOPMIN' : 'ZPOPMAX', popped.key]);
    },
  });
}

export const bzpopmin = blockingPop('bzpopmin', 'min');

export const bzpopmax = blockingPop('bzpopmax', 'max');

/** Pops from one end of a sorted set. `write` writes the reply. */
function sortedSetPop(
  end: ScoreEnd,
  write: (key: string, elements: readonly ScoredMember[], reply: ReplySink) => void,
): Pop<ScoredMember> {
  return {
    type: 'zset',
    isLast: end === 'max',
    take: (context, key, count, reply) => {
      const elements = popAt(context, key, end, count);
      write(key, elements, reply);
      return elements;
    },
    putBack: (key, elements) => {
      // NX keeps a score that another client has set in the meantime.
      const args = ['ZADD', key, 'NX'];
      for (const [member, score] of elements) args.push(formatDouble(score), member);
      return args;
    },
  };
}

function multiPop(end: ScoreEnd): Pop<ScoredMember> {
  return sortedSetPop(end, (key, elements, reply) => {
    reply.array(2);
    reply.bulk(key);
    reply.array(elements.length);
    for (const [member, score] of elements) {
      reply.array(2);
      reply.bulk(member);
      writeScore(reply, score);
    }
  });
}

const ends = ['min', 'max'] as const;

const arguments_ = 'numkeys:integer key... where(MIN | MAX) [COUNT count:integer]';

const complexity =
  'O(K + M*log N) where K is the number of keys, N that of elements and M that of those returned.';

export const zmpop = sortedSetCommand({
  name: 'zmpop',
  syntax: arguments_,
  arity: -4,
  flags: ['write', 'movablekeys'],
  keys: [{ type: 'keynum', count: 1, first: 2, step: 1, flags: ['RW', 'access', 'delete'] }],
  since: '7.0.0',
  summary:
    'Removes and returns elements with the lowest or highest scores from the first sorted set that exists.',
  complexity,
  work: 'constant',
  handler: (context, args, reply) => {
    const request = multiPopArguments(args, 1, ends);
    if (popOfFirst(context, request, multiPop(request.where), reply) === null) reply.nullArray();
  },
});

export const bzmpop = sortedSetCommand({
  name: 'bzmpop',
  syntax: `timeout:double ${arguments_}`,
  arity: -5,
  timeoutAt: 1,
  flags: ['write', 'blocking', 'movablekeys'],
  keys: [{ type: 'keynum', count: 2, first: 3, step: 1, flags: ['RW', 'access', 'delete'] }],
  since: '7.0.0',
  summary: 'Removes and returns elements like ZMPOP. Blocks if there are none.',
  complexity,
  waitsFor: { type: 'zset' },
  work: 'constant',
  handler: (context, args, reply) => {
    const request = multiPopArguments(args, 2, ends);
    const timeoutMs = timeoutArgument(args[1] as string);
    const popped = popOrWait(context, request, timeoutMs, multiPop(request.where), reply);
    if (popped === null) return;
    const { key, count } = popped;
    context.effects?.replace(['ZMPOP', '1', key, request.where, 'COUNT', String(count)]);
  },
});
