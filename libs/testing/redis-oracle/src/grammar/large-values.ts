import { keysOfGroup } from './choice.ts';
import type { Choice } from './choice.ts';

const elementsMax = 3000;
const groups = ['hash', 'set', 'sorted-set', 'lex', 'geo'] as const;
type Group = (typeof groups)[number];

/** The names begin like those of the grammars. A few are longer than a piece on disk. */
const nameOf = (i: number): string => `${'abcd'[i % 4]}${i}`.padEnd(i % 211 ? i % 30 : 5000, '.');

/** The command that adds the elements with these numbers. */
const adders: Record<Group, (key: string, numbers: readonly number[]) => string[]> = {
  hash: (key, all) => ['HSET', key, ...all.flatMap((i) => [nameOf(i), nameOf(i + 1)])],
  set: (key, all) => ['SADD', key, ...all.map(nameOf)],
  'sorted-set': (key, all) => [
    ...['ZADD', key],
    ...all.flatMap((i) => [`${((i * 7) % 101) / 4 - 10}`, nameOf(i)]),
  ],
  lex: (key, all) => ['ZADD', key, ...all.flatMap((i) => ['0', nameOf(i)])],
  geo: (key, all) => [
    ...['GEOADD', key],
    ...all.flatMap((i) => [
      `${11 + (i % 60) / 14.3}`,
      `${36 + Math.floor(i / 60) / 8.7}`,
      nameOf(i),
    ]),
  ],
};

function filling(pick: Choice, group: Group, key: string, count: number): string[] {
  const first = pick.below(elementsMax - count);
  return adders[group](
    key,
    Array.from({ length: count }, (_, i) => first + i),
  );
}

/** Commands that give two keys of a group values that a node on disk keeps in pieces. */
export function largeValuesOf(pick: Choice, name: string): string[][] {
  const group = groups.find((one) => one === name);
  const keys = keysOfGroup(name).slice(0, 2);
  return group ? keys.map((key) => filling(pick, group, key, 130 + pick.below(500))) : [];
}

/**
 * Calls that reach all parts of large values. Capitals in a line stand for random arguments. Only
 * Kiwi's members must agree on the replies.
 */
const calls: Record<Group, string> = {
  hash: `hdel KEY NAMES; hget KEY NAME; hstrlen KEY NAME; hlen KEY; hvals KEY; hrandfield KEY
    hset KEY NAME NAME; hrandfield KEY SIGNED withvalues; hscan KEY CURSOR count COUNT
    hpexpire KEY COUNT fields FIELDS; hpersist KEY fields FIELDS; hpttl KEY fields FIELDS
    hgetdel KEY fields FIELDS; hgetex KEY px COUNT fields FIELDS; hincrby KEY NAME 1
    hsetex KEY px COUNT fields 1 NAME NAME; sort set:1 by KEY alpha get hash:*->a4 limit 0 9`,
  set: `srem KEY NAMES; spop KEY; spop KEY COUNT; srandmember KEY SIGNED; smove KEY KEY NAME
    smismember KEY NAMES; sscan KEY CURSOR count COUNT; scard KEY; sinter KEY KEY; sdiff KEY KEY
    sunionstore KEY KEY KEY; sintercard 2 KEY KEY limit COUNT; sort KEY by nosort limit COUNT 9
    zdiff 3 KEY sorted-set:1 lex:1`,
  'sorted-set': `zrem KEY NAMES; zincrby KEY SCORE NAME; zrank KEY NAME; zrevrank KEY NAME
    zrange KEY SIGNED SIGNED rev; zrangebyscore KEY SCORE SCORE limit COUNT 9; zcard KEY
    zcount KEY SCORE SCORE; zremrangebyrank KEY SIGNED SIGNED; zpopmin KEY COUNT; zpopmax KEY COUNT
    zremrangebyscore KEY SCORE SCORE; zrandmember KEY SIGNED withscores; zlexcount KEY BOUND BOUND
    zscan KEY CURSOR count COUNT; zrangestore KEY KEY SIGNED -1; zinter 3 KEY KEY set:1 withscores
    zunionstore KEY 2 KEY set:1; zintercard 2 KEY KEY limit COUNT; zadd KEY -0 NAME`,
  lex: `zrangebylex KEY BOUND BOUND limit 0 COUNT; zremrangebylex KEY BOUND BOUND
    zrevrangebylex KEY BOUND BOUND; zlexcount KEY BOUND BOUND; zrem KEY NAMES`,
  geo: `geosearch KEY frommember NAME byradius COUNT km; geodist KEY NAME NAME; zrem KEY NAMES
    geosearchstore KEY KEY fromlonlat 13 38 bybox COUNT 900 km
    geosearch KEY fromlonlat 13 38 byradius 500 km count COUNT any withdist`,
};

const ofAnyType = `rename KEY KEY; copy KEY KEY replace; dump KEY; type KEY; object encoding KEY
  pexpire KEY 5000; persist KEY; move KEY 1; swapdb 0 1; scan 0 count 99 type zset`;

/** A random call on a large value, or one that makes a value large. */
export function largeValueCall(pick: Choice): string[] {
  const group = pick.of(...groups) as Group;
  pick.useKeysOf(group);
  if (pick.chance(0.15)) return filling(pick, group, pick.ownKey(), 1 + pick.below(1200));
  const name = () => nameOf(pick.below(elementsMax));
  const names = () => {
    const first = pick.below(elementsMax);
    return Array.from({ length: 1 + pick.below(500) }, (_, i) => nameOf(first + i));
  };
  const draws: Record<string, () => string | number | string[]> = {
    KEY: () => pick.ownKey(),
    NAME: name,
    NAMES: names,
    FIELDS: () => [names()].flatMap((all) => [String(all.length), ...all]),
    COUNT: () => 1 + pick.below(pick.chance(0.5) ? 10 : 400),
    SIGNED: () => pick.below(600) - 300,
    SCORE: () => pick.below(120) / 4 - 12,
    BOUND: () => pick.of('[', '(') + name(),
    CURSOR: () => pick.below(2) * pick.below(2 ** 32),
  };
  const lines = (pick.chance(0.15) ? ofAnyType : calls[group]).split(/\s*[;\n]\s*/);
  const words = pick.of(...lines).split(' ');
  return words.flatMap((word) => draws[word]?.() ?? word).map(String);
}
