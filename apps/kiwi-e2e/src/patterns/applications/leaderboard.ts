import { exactly } from '../driver/pattern.ts';
import type { Pattern } from '../driver/pattern.ts';
import { countOf } from '../driver/pool.ts';

/** The score has the points above the microseconds since the first result. */
const submit = `
  local time = redis.call('TIME')
  local now = time[1] * 1e6 + time[2]
  redis.call('HSETNX', KEYS[2], 'opened', now)
  local elapsed = now - redis.call('HGET', KEYS[2], 'opened')
  redis.call('ZADD', KEYS[1], ARGV[2] * 1e10 - elapsed, ARGV[1])
  return redis.call('HINCRBY', KEYS[2], 'results', 1)`;

/** Of two players with equal points, the one who had them first ranks higher. */
export const leaderboard: Pattern = async (clients) => {
  const pool = await clients.ioredis();
  const keys = [clients.key('game', 'board'), clients.key('game', 'state')] as const;
  const players = clients.load.requests / 2;
  const results = await pool.run(players, async (redis, i) => {
    const name = `player-${i}`;
    const points = i % 5;
    return { name, points, arrival: Number(await redis.eval(submit, 2, ...keys, name, points)) };
  });
  results.sort((a, b) => b.points - a.points || a.arrival - b.arrival);
  const board = await pool.first.zrevrange(keys[0], 0, -1);
  const ranked = countOf(results, ({ name }, rank) => board[rank] === name);
  return [exactly('players at their rank', ranked, players)];
};
