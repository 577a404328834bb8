import type { SeededRandom } from '@kiwi/kernel/testing';
import { Content, contentAt, contentFor, pairsOf } from '../stored-value.ts';
import type { ContentReader, KeyValues } from '../stored-value.ts';
import { array, bulk, integer, nothing, operation } from '../operation.ts';
import type { Operation } from '../operation.ts';
import { several } from '../operation-source.ts';
import type { Recipe } from '../operation-source.ts';

/** A member and its score. */
type Scored = readonly [member: string, score: number];

class SortedSetContent extends Content {
  readonly scores: Map<string, number>;

  constructor(scores: Iterable<Scored> = []) {
    super();
    this.scores = new Map(scores);
  }

  /** Sorted by score, and by the members' bytes for equal scores. */
  inOrder(): Scored[] {
    const before = (a: string, b: string): number => (a < b ? -1 : a > b ? 1 : 0);
    return [...this.scores].sort(([a, one], [b, other]) => one - other || before(a, b));
  }

  describe(): string {
    const first = this.inOrder().slice(0, 3);
    return `a sorted set of ${this.scores.size}: ${JSON.stringify(first)}...`;
  }
}

export const sortedSetReader: ContentReader = {
  type: 'zset',
  commands: (key) => [['ZRANGE', key, '0', '-1', 'WITHSCORES']],
  parse: ([flat]) =>
    new SortedSetContent(Array.from(pairsOf(flat), ([member, score]) => [member, Number(score)])),
};

export function zadd(key: string, members: ReadonlyMap<string, number>): Operation {
  const args = Array.from(members, ([member, score]) => [String(score), member]).flat();
  return operation(['ZADD', key, ...args], (state) => {
    const { scores } = contentFor(state, key, SortedSetContent);
    const before = scores.size;
    for (const [member, score] of members) scores.set(member, score);
    return integer(scores.size - before);
  });
}

/** A position on the Earth, with the score of a member there. */
interface Place {
  readonly longitude: string;
  readonly latitude: string;
  readonly score: number;
}

function geoadd(key: string, members: ReadonlyMap<string, Place>): Operation {
  const args = [...members].flatMap(([member, at]) => [at.longitude, at.latitude, member]);
  const scores = new Map([...members].map(([member, { score }]) => [member, score]));
  return operation(['GEOADD', key, ...args], zadd(key, scores).apply);
}

/**
 * Only changes existing members, and only to a higher score. Returns the number of changed members.
 */
function zaddGreater(key: string, member: string, score: number): Operation {
  return operation(['ZADD', key, 'XX', 'GT', 'CH', String(score), member], (state) => {
    const scores = contentAt(state, key, SortedSetContent)?.scores;
    const old = scores?.get(member);
    if (old === undefined || old >= score) return integer(0);
    scores?.set(member, score);
    return integer(1);
  });
}

function zincrby(key: string, member: string, by: number): Operation {
  return operation(['ZINCRBY', key, String(by), member], (state) => {
    const { scores } = contentFor(state, key, SortedSetContent);
    const score = (scores.get(member) ?? 0) + by;
    scores.set(member, score);
    return bulk(String(score));
  });
}

function zrem(key: string, members: readonly string[]): Operation {
  return operation(['ZREM', key, ...members], (state) => integer(remove(state, key, members)));
}

export function zpop(key: string, end: 'MIN' | 'MAX', count: number): Operation {
  return operation([`ZPOP${end}`, key, String(count)], (state) => {
    const ordered = inOrderAt(state, key);
    if (end === 'MAX') ordered.reverse();
    const popped = ordered.slice(0, count);
    remove(state, key, namesOf(popped));
    return array(popped.flatMap(([member, score]) => [bulk(member), bulk(String(score))]));
  });
}

/** Ranks from `start` to `stop`, both inclusive and non-negative. */
function zremrangebyrank(key: string, start: number, stop: number): Operation {
  return operation(['ZREMRANGEBYRANK', key, String(start), String(stop)], (state) => {
    const within = inOrderAt(state, key).slice(start, stop + 1);
    return integer(remove(state, key, namesOf(within)));
  });
}

function zremrangebyscore(key: string, low: number, high: number): Operation {
  return operation(['ZREMRANGEBYSCORE', key, String(low), String(high)], (state) => {
    const within = inOrderAt(state, key).filter(([, score]) => score >= low && score <= high);
    return integer(remove(state, key, namesOf(within)));
  });
}

/** Adds up the scores of members that occur in several sources. */
function zunionstore(target: string, sources: readonly string[]): Operation {
  return operation(['ZUNIONSTORE', target, String(sources.length), ...sources], (state) => {
    const sums = new Map<string, number>();
    for (const key of sources) {
      for (const [member, score] of contentAt(state, key, SortedSetContent)?.scores ?? []) {
        sums.set(member, (sums.get(member) ?? 0) + score);
      }
    }
    return store(state, target, sums);
  });
}

/** Stores the members of another set, selected by rank. */
function zrangestore(target: string, source: string, start: number, stop: number): Operation {
  return operation(['ZRANGESTORE', target, source, String(start), String(stop)], (state) => {
    const ordered = inOrderAt(state, source);
    return store(state, target, ordered.slice(start, stop + 1));
  });
}

function zrank(key: string, member: string): Operation {
  return operation(['ZRANK', key, member], (state) => {
    const rank = namesOf(inOrderAt(state, key)).indexOf(member);
    return rank < 0 ? nothing : integer(rank);
  });
}

function zcard(key: string): Operation {
  return operation(['ZCARD', key], (state) =>
    integer(contentAt(state, key, SortedSetContent)?.scores.size ?? 0),
  );
}

function inOrderAt(state: KeyValues, key: string): Scored[] {
  return contentAt(state, key, SortedSetContent)?.inOrder() ?? [];
}

const namesOf = (scored: readonly Scored[]): string[] => scored.map(([member]) => member);

function remove(state: KeyValues, key: string, members: readonly string[]): number {
  const scores = contentAt(state, key, SortedSetContent)?.scores;
  const removed = members.filter((member) => scores?.delete(member)).length;
  if (scores?.size === 0) state.delete(key);
  return removed;
}

function store(state: KeyValues, target: string, members: Iterable<Scored>): string {
  const content = new SortedSetContent(members);
  state.delete(target);
  if (content.scores.size > 0) state.set(target, { content, deadline: null });
  return integer(content.scores.size);
}

const fewMembers = 30;
const manyMembers = 3000;
/** Halves, so that sums are exact, and few, so that several members have the same score. */
const scores = 40;

/** Examples from Redis's documentation. */
const places: readonly Place[] = [
  { longitude: '13.361389', latitude: '38.115556', score: 3479099956230698 },
  { longitude: '15.087269', latitude: '37.502669', score: 3479447370796909 },
];

export const sortedSetRecipes: readonly Recipe[] = [
  { weight: 6, make: (own, dice) => zadd(own.key(dice, 'ranking'), scored(dice, 4, few)) },
  { weight: 1, make: (own, dice) => zaddGreater(own.key(dice, 'ranking'), few(dice), score(dice)) },
  { weight: 3, make: (own, dice) => zincrby(own.key(dice, 'ranking'), few(dice), score(dice)) },
  { weight: 2, make: (own, dice) => zrem(own.key(dice, 'ranking'), several(dice, 3, few)) },
  {
    weight: 1,
    make: (own, dice) =>
      zpop(own.key(dice, 'ranking'), dice.chance(0.5) ? 'MIN' : 'MAX', dice.integer(1, 3)),
  },
  {
    weight: 0.5,
    make: (own, dice) => zunionstore(own.key(dice, 'ranking'), own.keys(dice, 'ranking', 3)),
  },
  { weight: 0.5, make: (own, dice) => zrangestore(...own.twoKeys(dice, 'ranking'), 2, 12) },
  { weight: 1, make: (own, dice) => zrank(own.key(dice, 'ranking'), few(dice)) },
  {
    weight: 1,
    make: (own, dice) => {
      const names = several(dice, 3, few);
      const members = new Map(names.map((name) => [name, dice.pick(places)]));
      return geoadd(own.key(dice, 'map'), members);
    },
  },
  { weight: 0.5, make: (own, dice) => zrem(own.key(dice, 'map'), several(dice, 2, few)) },
  // A large set: a tree of many parts.
  {
    weight: 3,
    make: (own, dice) =>
      zadd(own.key(dice, 'scores'), scored(dice, dice.chance(0.1) ? 500 : 8, many)),
  },
  { weight: 2, make: (own, dice) => zincrby(own.key(dice, 'scores'), many(dice), score(dice)) },
  { weight: 1, make: (own, dice) => zrem(own.key(dice, 'scores'), several(dice, 8, many)) },
  {
    weight: 0.5,
    make: (own, dice) => {
      const start = dice.integer(0, 1000);
      return zremrangebyrank(own.key(dice, 'scores'), start, start + dice.integer(0, 30));
    },
  },
  {
    weight: 0.3,
    make: (own, dice) => {
      const low = score(dice);
      return zremrangebyscore(own.key(dice, 'scores'), low, low + 0.5);
    },
  },
  { weight: 0.5, make: (own, dice) => zcard(own.key(dice, dice.pick(['ranking', 'scores']))) },
];

function few(dice: SeededRandom): string {
  return `m${dice.integer(1, fewMembers)}`;
}

function many(dice: SeededRandom): string {
  return `m${dice.integer(1, manyMembers)}`;
}

function score(dice: SeededRandom): number {
  return dice.integer(-scores, scores) / 2;
}

function scored(
  dice: SeededRandom,
  atMost: number,
  member: (dice: SeededRandom) => string,
): Map<string, number> {
  return new Map(several(dice, atMost, member).map((name) => [name, score(dice)]));
}
