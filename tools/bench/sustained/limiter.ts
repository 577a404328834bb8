import { withClient } from '../common/client.ts';

/** A fixed window. It returns how many requests are left, and the time until the next window. */
const script = `
local limit, windowMs = tonumber(ARGV[1]), ARGV[2]
local used = redis.call('INCR', KEYS[1])
if used == 1 then redis.call('PEXPIRE', KEYS[1], windowMs) end
return { limit - used, redis.call('PTTL', KEYS[1]) }
`;

/** Loads a rate limiter, and resolves with the command by which redis-benchmark calls it. */
export async function loadLimiter(port: number) {
  const digest = await withClient(port, (client) => client.script('LOAD', script));
  return ['EVALSHA', String(digest), '1', 'user:__rand_int__', '100', '600000'];
}
