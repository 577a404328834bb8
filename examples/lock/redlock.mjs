import { Redis } from 'ioredis';
import { RedlockMutex } from 'redis-semaphore';

const [, , name = 'report', rounds = '20'] = process.argv;
/** It is well above the time of a failover, because Redlock has no fencing token. */
const ttlMs = 30_000;
const key = `count:${name}`;
const redis = new Redis(process.env.KIWI_URL ?? 'redis://127.0.0.1:7379');

// One client, however many nodes there are. They hold the same keys, so only one could vote yes.
const clients = [redis];

for (let done = 0; done < Number(rounds); done++) {
  const lock = new RedlockMutex(clients, name, { lockTimeout: ttlMs, acquireTimeout: Infinity });
  await lock.acquire();
  try {
    const count = Number((await redis.get(key)) ?? 0) + 1;
    await redis.set(key, count);
    console.log(`counted ${count}`);
  } finally {
    await lock.release();
  }
}
redis.disconnect();
