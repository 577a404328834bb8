import { setTimeout as sleep } from 'node:timers/promises';
import { isFenced, Locks } from './locks.mjs';

const [, , name = 'report', rounds = '20', pauseMs = '0'] = process.argv;
const ttlMs = 2_000;
const key = `count:${name}`;
const locks = await Locks.connect();

// Separate reads and writes lose updates unless only one process at a time does them.
for (let done = 0, pause = Number(pauseMs); done < Number(rounds); pause = 0) {
  const lock = await locks.acquire(name, ttlMs);
  try {
    const count = Number((await locks.fenced(lock.token, 'GET', key)) ?? 0);
    if (pause > 0) {
      // This stands for a long garbage collection, or for a suspended machine.
      console.log(`pausing with the token ${lock.token}`);
      await sleep(pause);
    }
    await locks.fenced(lock.token, 'SET', key, count + 1);
    done++;
  } catch (error) {
    if (!isFenced(error)) throw error;
    console.log(`the token ${lock.token} was refused, so this round begins again`);
  } finally {
    await lock.release();
  }
}
console.log('done');
locks.close();
