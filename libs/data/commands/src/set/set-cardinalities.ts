import { cardinalityOf, emptyHyperLogLog, HyperLogLog } from '@kiwi/datatypes';
import { revision } from '@kiwi/keyspace';
import { distinct } from '../limits/sources.ts';
import { paidElementsAt, perElement, perElementOfSmallest } from '../limits/work.ts';
import { integerArgument } from '../table/arguments.ts';
import { CommandError, syntaxError } from '../table/command-error.ts';
import type { CommandContext } from '../table/command-context.ts';
import { setCommand } from '../table/definition.ts';
import { differenceSize, intersectionSize, operandsAt, unionSize } from './set-algebra.ts';
import type { Operand } from './set-algebra.ts';

const noKeys = new CommandError('ERR numkeys should be greater than 0');
const tooManyKeys = new CommandError("ERR Number of keys can't be greater than number of args");
const negativeLimit = new CommandError("ERR LIMIT can't be negative");

/** Reads `numkeys key... [APPROX] [LIMIT limit]`. The last limit wins, and 0 means none. */
function requestOf(context: CommandContext, args: readonly string[], mayEstimate = false) {
  const keyCount = Number(integerArgument(args[1] as string, noKeys));
  if (keyCount < 1) throw noKeys;
  if (keyCount > args.length - 2) throw tooManyKeys;
  let limit = Infinity;
  let isEstimate = false;
  for (let i = 2 + keyCount; i < args.length; i++) {
    const option = (args[i] as string).toLowerCase();
    if (option === 'approx' && mayEstimate) isEstimate = true;
    else if (option === 'limit' && i + 1 < args.length) {
      const count = integerArgument(args[++i] as string, negativeLimit);
      if (count < 0) throw negativeLimit;
      limit = count === 0 ? Infinity : Number(count);
    } else throw syntaxError;
  }
  return { sets: operandsAt(context, args.slice(2, 2 + keyCount)), limit, isEstimate };
}

function estimatedUnionSize(sets: readonly Operand[]): number {
  const counter = HyperLogLog.temporary(emptyHyperLogLog);
  for (const operand of distinct(sets)) operand.value()?.forEach((member) => counter.add(member));
  return cardinalityOf(counter);
}

const common = {
  syntax: 'numkeys:integer key... [LIMIT limit:integer]',
  arity: -3,
  flags: ['readonly', 'movablekeys'],
  keys: [{ type: 'keynum', count: 1, first: 2, step: 1, flags: ['RO', 'access'] }],
} as const;

export const sintercard = setCommand({
  ...common,
  name: 'sintercard',
  since: '7.0.0',
  summary: 'Returns the size of the intersection of several sets, up to a limit.',
  complexity:
    'O(N*M) where N is the number of members of the smallest set and M the number of sets.',
  work: perElementOfSmallest(60),
  handler: (context, args, reply) => {
    const { sets, limit } = requestOf(context, args);
    reply.integer(intersectionSize(sets, limit));
  },
});

export const sunioncard = setCommand({
  ...common,
  name: 'sunioncard',
  syntax: 'numkeys:integer key... [APPROX] [LIMIT limit:integer]',
  since: '8.10.0',
  revision: revision.seventh,
  summary: 'Returns or estimates the size of the union of several sets, up to a limit.',
  complexity: 'O(N) where N is the number of members of all sets.',
  work: perElement(60),
  handler: (context, args, reply) => {
    const { sets, limit, isEstimate } = requestOf(context, args, true);
    const size = isEstimate ? estimatedUnionSize(sets) : unionSize(sets, context, limit);
    reply.integer(Math.min(size, limit));
  },
});

export const sdiffcard = setCommand({
  ...common,
  name: 'sdiffcard',
  since: '8.10.0',
  revision: revision.seventh,
  summary: 'Counts the members of the first set that are in none of the others, up to a limit.',
  complexity: 'O(N) where N is the number of members of all sets.',
  // Lookups in large sets, or subtractions of small ones, never exceed this by much.
  work: (context, args) => 60 * (args.length - 2) * paidElementsAt(context, args[2] as string),
  handler: (context, args, reply) => {
    const { sets, limit } = requestOf(context, args);
    reply.integer(differenceSize(sets, limit));
  },
});
