import { RedisSlidingWindowRateLimiter } from 'sliding-window-rate-limiter';
import type { Redis } from 'sliding-window-rate-limiter';
import { limiterPattern, limitPerWindow } from './limiter.ts';

/** sliding-window-rate-limiter keeps the TIME of each admitted request in a sorted set. */
export const slidingWindow = limiterPattern({
  create(redis, { key, limit, windowMs }) {
    // The limiter adds the commands that its type demands.
    const limiter = new RedisSlidingWindowRateLimiter({
      redis: redis as Redis,
      interval: windowMs,
    });
    return async () => (await limiter.reserve(key, limit)).token !== undefined;
  },
  most: limitPerWindow,
});
