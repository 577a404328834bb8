import express from 'express';
import { Redis } from 'ioredis';
import { SlidingWindowRateLimiter } from 'sliding-window-rate-limiter';

const { KIWI_URL = 'redis://127.0.0.1:7379', PORT = '8080', POINTS = '20' } = process.env;

const redis = new Redis(KIWI_URL);
redis.on('error', (error) => console.error(error.message));

const limiter = SlidingWindowRateLimiter.createLimiter({ redis, interval: 60_000 });

const app = express();
app.use(async (request, response, next) => {
  const key = `window:${request.get('x-api-key') ?? request.ip}`;
  const { token, usage, reset = 0 } = await limiter.reserve(key, Number(POINTS));
  if (token === undefined) {
    response.set('retry-after', String(Math.ceil(reset / 1000)));
    return response.status(429).json({ error: 'too many requests' });
  }
  response.set('x-ratelimit-remaining', String(Number(POINTS) - usage));
  next();
});
app.get('/', (_request, response) => response.json({ hello: 'world' }));

const server = app.listen(Number(PORT), '127.0.0.1', () => {
  console.log(`listening on ${server.address().port}`);
});
