import { distanceBetween, geohashText, positionOfScore, scoreOfPosition } from '@kiwi/datatypes';
import { sortedSetAt } from '../sorted-set/sorted-set-at.ts';
import { addElements, noOptions } from '../sorted-set/zadd-and-zrem.ts';
import type { AdditionOption } from '../sorted-set/zadd-and-zrem.ts';
import { syntaxError } from '../table/command-error.ts';
import { geoCommand, oneKey } from '../table/definition.ts';
import { positionArgument, unitArgument, writeDistance, writePosition } from './geo-arguments.ts';

const optionNames: readonly AdditionOption[] = ['nx', 'xx', 'ch'];

/** Stores positions as scores of a sorted set; see `scoreOfPosition`. */
export const geoadd = geoCommand({
  name: 'geoadd',
  syntax:
    'key [condition(NX | XX)@6.2.0] [change="CH"@6.2.0] data{longitude:double ' +
    'latitude:double member}...',
  history: [['6.2.0', 'Accepts CH, NX and XX.']],
  arity: -5,
  flags: ['write', 'denyoom'],
  keys: oneKey('RW', 'update'),
  since: '3.2.0',
  summary: 'Adds members with their positions on the earth to a sorted set.',
  complexity: 'O(log N) for each member, where N is the number of elements.',
  work: 'constant',
  handler: (context, args, reply) => {
    const options = { ...noOptions };
    let first = 2;
    for (;;) {
      const option = optionNames.find((name) => name === args[first]?.toLowerCase());
      if (option === undefined) break;
      options[option] = true;
      first++;
    }
    const isWhole = first < args.length && (args.length - first) % 3 === 0;
    if (!isWhole || (options.nx && options.xx)) throw syntaxError;
    const elements = Array.from({ length: (args.length - first) / 3 }, (_, i) => {
      const at = first + 3 * i;
      const position = positionArgument(args[at], args[at + 1]);
      return { member: args[at + 2] as string, score: scoreOfPosition(position) };
    });
    addElements(context, args[1] as string, { options, elements }, reply);
  },
});

const common = {
  flags: ['readonly'],
  keys: oneKey('RO', 'access'),
  since: '3.2.0',
  work: 'constant',
} as const;

export const geodist = geoCommand({
  ...common,
  name: 'geodist',
  syntax: 'key member1 member2 [unit(M | KM | FT | MI)]',
  arity: -4,
  summary: 'Returns the distance between two members.',
  complexity: 'O(1)',
  handler: ({ db }, args, reply) => {
    const [, key = '', first = '', second = '', unitText] = args;
    const unit = args.length === 5 ? unitArgument(unitText) : 1;
    if (args.length > 5) throw syntaxError;
    const set = sortedSetAt(db, key);
    const from = set?.scoreOf(first);
    const to = set?.scoreOf(second);
    if (from === undefined || to === undefined) return reply.null();
    writeDistance(reply, distanceBetween(positionOfScore(from), positionOfScore(to)) / unit);
  },
});

export const geohash = geoCommand({
  ...common,
  name: 'geohash',
  syntax: 'key [member...]',
  arity: -2,
  summary: 'Returns the positions of members as standard geohashes.',
  complexity: 'O(1) for each member.',
  handler: ({ db }, args, reply) => {
    const set = sortedSetAt(db, args[1] as string);
    reply.array(args.length - 2);
    for (let i = 2; i < args.length; i++) {
      const score = set?.scoreOf(args[i] as string);
      reply.bulkOrNull(score === undefined ? null : geohashText(positionOfScore(score)));
    }
  },
});

export const geopos = geoCommand({
  ...common,
  name: 'geopos',
  syntax: 'key [member...]',
  arity: -2,
  summary: 'Returns the positions of members as longitude and latitude.',
  complexity: 'O(1) for each member.',
  handler: ({ db }, args, reply) => {
    const set = sortedSetAt(db, args[1] as string);
    reply.array(args.length - 2);
    for (let i = 2; i < args.length; i++) {
      const score = set?.scoreOf(args[i] as string);
      if (score === undefined) reply.nullArray();
      else writePosition(reply, positionOfScore(score));
    }
  },
});
