import { Redis } from 'ioredis';
import Redlock from 'redlock';

const [, , name = 'report', rounds = '20'] = process.argv;
/** It is well above the time of a failover, because Redlock has no fencing token. */
const ttlMs = 30_000;
const key = `count:${name}`;
const redis = new Redis(process.env.KIWI_URL ?? 'redis://127.0.0.1:7379');

// One client, however many nodes there are. They hold the same keys, so only one could vote yes.
const redlock = new Redlock([redis], { retryCount: -1, retryDelay: 20, retryJitter: 20 });

for (let done = 0; done < Number(rounds); done++) {
  const lock = await redlock.lock(`redlock:${name}`, ttlMs);
  try {
    const count = Number((await redis.get(key)) ?? 0) + 1;
    await redis.set(key, count);
    console.log(`counted ${count}`);
  } finally {
    await lock.unlock();
  }
}
redis.disconnect();
