import { exactly } from '../driver/pattern.ts';
import type { Pattern } from '../driver/pattern.ts';
import { countOf } from '../driver/pool.ts';

const limit = 100;
const admit = `
  if redis.call('ZCARD', KEYS[1]) >= ${limit} then return 0 end
  local t = redis.call('TIME')
  redis.call('ZADD', KEYS[1], t[1], t[1] .. '.' .. t[2])
  return 1`;

/** The limiter that many programs write themselves. Requests with the same TIME count as one. */
export const requestLog: Pattern = async (clients) => {
  const pool = await clients.ioredis();
  const key = clients.key('window');
  const replies = await pool.run(clients.load.requests, (redis) => redis.eval(admit, 1, key));
  return [exactly('admitted', countOf(replies, Boolean), limit)];
};
