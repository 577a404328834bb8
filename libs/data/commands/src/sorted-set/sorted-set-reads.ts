import { countedPage, formatDouble } from '@kiwi/datatypes';
import type { ReadonlySortedSetValue, ScoredMember } from '@kiwi/datatypes';
import { revision } from '@kiwi/keyspace';
import type { ReplySink } from '@kiwi/resp-protocol';
import { checkDraws, fittingPage } from '../limits/gathering.ts';
import {
  beginPage,
  honoursCount,
  scanCursor,
  scanOptions,
} from '../generic/iteration/scan-arguments.ts';
import { perPage } from '../limits/work.ts';
import { distinctPositions, randomCount, randomPositions } from '../random/random-picks.ts';
import type { RandomCount } from '../random/random-picks.ts';
import { integerArgument, wrongArgumentCount } from '../table/arguments.ts';
import { syntaxError } from '../table/command-error.ts';
import type { CommandContext } from '../table/command-context.ts';
import type { DataCommand } from '../table/command.ts';
import { oneKey, sortedSetCommand } from '../table/definition.ts';
import { lengthReader } from '../table/length-reader.ts';
import { rangeArgument } from './range-bounds.ts';
import type { RangeKind } from './range-bounds.ts';
import { beginElements, writeScore } from './score-reply.ts';
import { sortedSetAt } from './sorted-set-at.ts';

function ranking(name: string, isReverse: boolean): DataCommand {
  const order = isReverse ? 'descending' : 'ascending';
  return sortedSetCommand({
    name,
    syntax: 'key member [WITHSCORE]',
    history: [['7.2.0', 'Accepts WITHSCORE.']],
    arity: -3,
    flags: ['readonly', 'fast'],
    keys: oneKey('RO', 'access'),
    since: '2.0.0',
    summary: `Returns the position of a member in the ${order} order of scores.`,
    complexity: 'O(log N) where N is the number of elements.',
    work: 'constant',
    handler: ({ db }, args, reply) => {
      const [, key = '', member = '', option] = args;
      if (args.length > 4) throw wrongArgumentCount(name);
      const withScore = option?.toLowerCase() === 'withscore';
      if (option !== undefined && !withScore) throw syntaxError;
      const set = sortedSetAt(db, key);
      const rank = set?.rankOf(member);
      if (set === undefined || rank === undefined) {
        if (withScore) reply.nullArray();
        else reply.null();
        return;
      }
      if (withScore) reply.array(2);
      reply.integer(isReverse ? set.size - 1 - rank : rank);
      if (withScore) writeScore(reply, set.scoreOf(member) as number);
    },
  });
}

export const zrank = ranking('zrank', false);
export const zrevrank = ranking('zrevrank', true);

const common = {
  flags: ['readonly', 'fast'],
  work: 'constant',
} as const;

export const zscore = sortedSetCommand({
  ...common,
  name: 'zscore',
  syntax: 'key member',
  arity: 3,
  keys: oneKey('RO', 'access'),
  since: '1.2.0',
  summary: 'Returns the score of a member of a sorted set.',
  complexity: 'O(1)',
  handler: ({ db }, args, reply) => {
    const score = sortedSetAt(db, args[1] as string)?.scoreOf(args[2] as string);
    if (score === undefined) reply.null();
    else writeScore(reply, score);
  },
});

export const zmscore = sortedSetCommand({
  ...common,
  name: 'zmscore',
  syntax: 'key member...',
  arity: -3,
  keys: oneKey('RO', 'access'),
  since: '6.2.0',
  summary: 'Returns the scores of several members of a sorted set.',
  complexity: 'O(N) where N is the number of members asked for.',
  handler: ({ db }, args, reply) => {
    const set = sortedSetAt(db, args[1] as string);
    reply.array(args.length - 2);
    for (let i = 2; i < args.length; i++) {
      const score = set?.scoreOf(args[i] as string);
      if (score === undefined) reply.null();
      else writeScore(reply, score);
    }
  },
});

function counting(name: string, kind: RangeKind, since: string): DataCommand {
  const type = kind === 'score' ? ':double' : '';
  return sortedSetCommand({
    name,
    syntax: `key min${type} max${type}`,
    arity: 4,
    flags: ['readonly', 'fast'],
    keys: oneKey('RO', 'access'),
    since,
    summary: `Counts the elements of a sorted set within a range of ${kind === 'score' ? 'scores' : 'members of equal scores'}.`,
    complexity: 'O(log N) where N is the number of elements.',
    work: 'constant',
    handler: ({ db, keyspace }, args, reply) => {
      const [, key = '', min = '', max = ''] = args;
      const range = rangeArgument(kind, min, max, keyspace.revision);
      const set = sortedSetAt(db, key);
      reply.integer(set === undefined ? 0 : range.stretchOf(set, false).count);
    },
  });
}

export const zcount = counting('zcount', 'score', '2.0.0');
export const zlexcount = counting('zlexcount', 'lex', '2.8.9');

export const zcard = sortedSetCommand({
  name: 'zcard',
  syntax: 'key',
  arity: 2,
  flags: ['readonly', 'fast'],
  keys: oneKey('RO'),
  since: '1.2.0',
  summary: 'Returns the number of elements of a sorted set.',
  complexity: 'O(1)',
  work: 'constant',
  ...lengthReader('zset'),
});

function writeRandomElements(
  context: CommandContext,
  set: ReadonlySortedSetValue,
  { count, repeat }: RandomCount,
  withScores: boolean,
  reply: ReplySink,
): void {
  const { size } = set;
  const random = () => context.random();
  const positions = repeat
    ? randomPositions(count, size, random)
    : distinctPositions(Math.min(count, size), size, random);
  const array = beginElements(reply, positions.length, withScores);
  for (const position of positions) array.element(set.at(position) as ScoredMember);
}

export const zrandmember = sortedSetCommand({
  name: 'zrandmember',
  syntax: 'key [options{count:integer [WITHSCORES]}]',
  arity: -2,
  flags: ['readonly'],
  keys: oneKey('RO', 'access'),
  since: '6.2.0',
  summary: 'Returns random members of a sorted set.',
  complexity: 'O(M*log N) where N is the number of elements and M that of those returned.',
  tips: ['nondeterministic_output'],
  work: 'constant',
  handler: (context, args, reply) => {
    const [, key = '', countText, option] = args;
    if (countText === undefined) {
      const set = sortedSetAt(context.db, key);
      reply.bulkOrNull(set?.at(Math.floor(context.random() * set.size))?.[0]);
      return;
    }
    const withScores = option?.toLowerCase() === 'withscores';
    if (args.length > 4 || (option !== undefined && !withScores)) {
      integerArgument(countText);
      throw syntaxError;
    }
    const count = randomCount(countText, withScores);
    const set = sortedSetAt(context.db, key);
    if (set === undefined) return reply.array(0);
    checkDraws(context, key, set, count);
    writeRandomElements(context, set, count, withScores, reply);
  },
});

export const zscan = sortedSetCommand({
  name: 'zscan',
  syntax: 'key cursor:integer [MATCH pattern:pattern] [COUNT count:integer] [NOSCORES@8.0.0]',
  history: [['8.0.0', 'Accepts NOSCORES.']],
  arity: -3,
  flags: ['readonly'],
  keys: oneKey('RO', 'access'),
  since: '2.8.0',
  summary: 'Lists the members and scores of a sorted set page by page.',
  complexity: 'O(1) for each page, O(N) for all where N is the number of elements.',
  tips: ['nondeterministic_output'],
  revisionOf: (args) => {
    // The other options have one value each, which may be any word.
    const isLater = args.some((word, i) => i >= 3 && i % 2 === 1 && /^noscores$/i.test(word));
    return isLater ? revision.second : revision.first;
  },
  work: perPage,
  handler: (context, args, reply) => {
    const cursor = scanCursor(args[2] as string);
    const set = sortedSetAt(context.db, args[1] as string);
    // As in Redis, the options are not checked when the key does not exist.
    if (set === undefined) return beginPage(reply, 0, 0);
    const { count: wanted, matches, noValues } = scanOptions(context, args, 3, false, 'noscores');
    const count = fittingPage(context, args[1] as string, set, wanted);
    const page = honoursCount(context, set)
      ? countedPage(set.scan.bind(set), ([member]) => member, cursor, count)
      : set.scan(cursor, count);
    const found = page.entries.filter(([member]) => matches(member));
    beginPage(reply, page.next, (noValues ? 1 : 2) * found.length);
    for (const [member, score] of found) {
      reply.bulk(member);
      // A bulk string in RESP3, too.
      if (!noValues) reply.bulk(formatDouble(score));
    }
  },
});
