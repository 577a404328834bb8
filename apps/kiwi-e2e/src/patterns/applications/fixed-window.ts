import { RateLimiterRedis, RateLimiterRes } from 'rate-limiter-flexible';
import { limiterPattern, limitPerWindow } from './limiter.ts';

/** rate-limiter-flexible counts in a key whose TTL is the window. */
export const fixedWindow = limiterPattern({
  create(storeClient, { key, limit, windowMs }) {
    const limiter = new RateLimiterRedis({
      storeClient,
      keyPrefix: '',
      points: limit,
      duration: windowMs / 1000,
    });
    return async () => {
      try {
        await limiter.consume(key);
        return true;
      } catch (refusal) {
        if (refusal instanceof RateLimiterRes) return false;
        throw refusal;
      }
    };
  },
  most: limitPerWindow,
});
