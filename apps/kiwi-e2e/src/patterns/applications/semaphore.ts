import { Semaphore } from 'redis-semaphore';
import { between, exactly } from '../driver/pattern.ts';
import type { Pattern } from '../driver/pattern.ts';
import { countOf } from '../driver/pool.ts';
import { patient } from './lock.ts';

const permits = 20;

/** A semaphore of redis-semaphore has no more holders than permits, and loses no permit. */
export const semaphore: Pattern = async (clients) => {
  const pool = await clients.ioredis();
  const key = clients.key('permits');
  const contenders = clients.load.requests / 10;
  let holders = 0;
  let mostHolders = 0;
  await pool.run(contenders, async (redis) => {
    const permit = new Semaphore(redis, key, permits, patient);
    await permit.acquire();
    mostHolders = Math.max(mostHolders, ++holders);
    await redis.incr(clients.key('work'));
    holders--;
    await permit.release();
  });

  const once = { ...patient, acquireAttemptsLimit: 1, retryInterval: 0, refreshInterval: 0 };
  const granted = await pool.run(contenders, (redis) =>
    new Semaphore(redis, key, permits, once).tryAcquire(),
  );
  return [
    between('holders at a time', mostHolders, 1, permits),
    exactly('permits left afterwards', countOf(granted, Boolean), permits),
  ];
};
