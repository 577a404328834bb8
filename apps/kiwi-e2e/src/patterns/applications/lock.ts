import type { Redis } from 'ioredis';
import { Mutex } from 'redis-semaphore';
import { between, exactly } from '../driver/pattern.ts';
import type { Pattern } from '../driver/pattern.ts';
import { longestMs, timed } from '../driver/timing.ts';

const accounts = 10;
const leaseMs = 500;
/** No holder loses its lock, and no contender gives up. */
export const patient = { lockTimeout: 600_000, acquireTimeout: 600_000, retryInterval: 50 };

/** A mutex of redis-semaphore guards a read and a write, and outlasts a holder that has died. */
export const lock: Pattern = async (clients) => {
  const pool = await clients.ioredis();
  const deposits = clients.load.requests / 10;
  const balanceOf = async (redis: Redis, account: number): Promise<number> =>
    Number(await redis.get(clients.key(account, 'balance')));
  await pool.run(deposits, async (redis, i) => {
    const account = i % accounts;
    const mutex = new Mutex(redis, clients.key(account), patient);
    await mutex.acquire();
    await redis.set(clients.key(account, 'balance'), (await balanceOf(redis, account)) + 1);
    await mutex.release();
  });
  const total = (await pool.run(accounts, balanceOf)).reduce((sum, one) => sum + one);

  const key = clients.key('abandoned');
  const dying = new Mutex(pool.first, key, { lockTimeout: leaseMs, refreshInterval: 0 });
  const abandoned = await timed(() => dying.acquire());
  const heir = new Mutex(await clients.connect(), key, patient);
  const inherited = await timed(() => heir.acquire());
  await heir.release();
  const waitedMs = Math.ceil(longestMs(abandoned, inherited));

  return [
    exactly('deposits counted', total, deposits),
    between('ms until an abandoned lock is free', waitedMs, leaseMs, Infinity),
  ];
};
