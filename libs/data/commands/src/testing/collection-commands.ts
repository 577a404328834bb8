import { SeededRandom } from '@kiwi/kernel/testing';

/**
 * K is a key, E an element, S a score, I an index, N a count, and B a lexical bound. What follows
 * a `*` is repeated.
 */
const templates = {
  h: `hset K * E E, hset K * E E, hset K E E, hsetnx K E E, hdel K * E, hincrby K E I, hget K E,
    hmget K * E, hgetall K, hkeys K, hvals K, hlen K, hstrlen K E, hrandfield K I withvalues,
    hgetdel K fields 2 E E, hpexpire K N fields 1 E, hsetex K px 1 fields 1 E E, hscan K 0 count 999`,
  l: `lpush K * E, rpush K * E, rpush K E, lpop K, rpop K, lpop K N, lset K I E, lindex K I,
    linsert K before E E, lrem K I E, ltrim K 1 -2, lrange K I I, lrange K 0 -1, lpos K E, llen K,
    lmove K K left right, brpoplpush K K 0, lmpop 2 K K right count N, sort K alpha store K,
    lmovem K K left left count N bulk, blmovem K K right left 0 exactly N obo`,
  s: `sadd K * E, sadd K * E, sadd K E, srem K * E, spop K, spop K N, smove K K E, smembers K,
    smismember K * E, srandmember K I, sinter K K, sunion * K, sdiff K K, sintercard 2 K K limit N,
    sunionstore K K K, sinter * K, sdiffstore K K K, sunioncard 2 K K, sdiffcard 2 K K limit N`,
  z: `zadd K * S E, zadd K * S E, zadd K gt ch S E, zincrby K S E, zrem K * E, zmscore K * E,
    zrank K E withscore, zrange K I I withscores, zrange K 0 -1 rev withscores, zcount K S S,
    zrevrangebyscore K S S limit 1 N, zrangebylex K B B, zpopmin K N, bzpopmax K K 0,
    zremrangebyrank K N N, zunion 2 K K withscores, zrangestore K K 0 -2,
    zmove K K byscore S S, bzmove K K max 0 count N, zmovemember K K nx members 2 E E`,
};
const generic = `del K, rename K K, copy K K replace, expire K 999, persist K, object encoding K,
  dump K, set K E px 9, xadd K nomkstream 1 E E`;
const types = ['h', 'l', 's', 'z'] as const;
const scores = ['0', '-0', '1', '1', '0.5', '-300', '1700000000000', '1e30', 'inf', '-inf'];
const lengths = [0, 1, 126, 127, 128, 255, 256, 3000, 8192, 9000];

export const collectionKeys = types.flatMap((type) => [0, 1, 2].map((n) => type + n));

/** Gives random commands whose collections cross all limits of their packed forms. */
export function collectionCommands(seed: number): () => string[] {
  const random = new SeededRandom(seed);
  const below = (limit: number) => Math.floor(random.next() * limit);
  const pick = <T>(choices: readonly T[]) => choices[below(choices.length)] as T;
  const names = [4, 40, 220, 900][seed % 4] as number;
  const integerShare = pick([0, 0.5, 0.999, 1]);
  const oddShare = pick([0, 0.002, 0.05]);
  const element = () => {
    const n = below(names);
    if (random.next() < oddShare) return '\xff'.repeat(pick(lengths));
    if (random.next() >= integerShare) return `m${n}`.padEnd(n % 30, '\0');
    return String(n % 37 === 3 ? (-2n) ** BigInt(below(64)) : n - 2);
  };
  return () => {
    const type = pick(types);
    const makers: Record<string, () => string> = {
      K: () => (below(100) === 0 ? pick(collectionKeys) : type + below(3)),
      E: element,
      S: () => (below(3) === 0 ? pick(scores) : String(below(400))),
      I: () => String(below(40) - 20),
      N: () => String(1 + below(9)),
      B: () => `[${element()}`,
    };
    const template = pick((below(20) === 0 ? generic : templates[type]).split(','));
    const [once = '', repeated = ''] = template.trim().split(' *');
    const words = (once + repeated.repeat(1 + below(names / 8 + 1))).split(' ');
    return words.map((word) => makers[word]?.() ?? word);
  };
}
