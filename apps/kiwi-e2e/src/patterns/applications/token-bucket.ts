import { limiterPattern } from './limiter.ts';

const take = `
  local capacity, windowMs = tonumber(ARGV[1]), tonumber(ARGV[2])
  local time = redis.call('TIME')
  local now = time[1] * 1e6 + time[2]
  local bucket = redis.call('HMGET', KEYS[1], 'tokens', 'at')
  local refill = (now - (bucket[2] or now)) * capacity / (windowMs * 1000)
  local tokens = math.min(capacity, (bucket[1] or capacity) + refill)
  if tokens < 1 then return 0 end
  redis.call('HSET', KEYS[1], 'tokens', tokens - 1, 'at', now)
  redis.call('PEXPIRE', KEYS[1], 10 * windowMs)
  return 1`;

/** A bucket that TIME refills. Its key lives too long for expiry to do that. */
export const tokenBucket = limiterPattern({
  create(redis, { key, limit, windowMs }) {
    return async () => (await redis.eval(take, 1, key, limit, windowMs)) === 1;
  },
  most: ({ limit, windowMs }, elapsedMs) => Math.floor(limit * (1 + elapsedMs / windowMs)),
});
