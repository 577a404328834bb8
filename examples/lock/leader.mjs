import { setTimeout as sleep } from 'node:timers/promises';
import { isFenced, Locks } from './locks.mjs';

const [, , name = `process-${process.pid}`] = process.argv;
const ttlMs = 3_000;
const locks = await Locks.connect();
let lock = null;

// A leader that resigns spares the others the wait for its TTL.
process.once('SIGINT', async () => {
  await lock?.release();
  process.exit();
});

for (;;) {
  console.log(`${name} is a candidate`);
  lock = await locks.acquire('scheduler', ttlMs);
  console.log(`${name} leads with the token ${lock.token}`);
  try {
    do {
      // A process may be deposed at any moment without knowing it, so its work carries the token.
      await locks.fenced(lock.token, 'SET', 'scheduler:last-run', `${name} ${Date.now()}`);
      await sleep(ttlMs / 3);
    } while (await lock.renew());
  } catch (error) {
    if (!isFenced(error)) throw error;
  }
  lock = null;
}
