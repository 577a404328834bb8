import { randomUUID } from 'node:crypto';
import { readFile } from 'node:fs/promises';
import { setTimeout as sleep } from 'node:timers/promises';
import { Redis } from 'ioredis';

const { KIWI_URL = 'redis://127.0.0.1:7379' } = process.env;
const isTemporary = ({ name, message }) =>
  name === 'MaxRetriesPerRequestError' ||
  /^(?:INDETERMINATE|CLUSTERDOWN|TRYAGAIN|LOADING|UNAVAILABLE) /.test(message);

/** A client of `locks.lua`. It waits on its connection, so each task needs its own. */
export class Locks {
  #redis = new Redis(KIWI_URL);

  static async connect() {
    const locks = new Locks();
    const library = await readFile(new URL('locks.lua', import.meta.url), 'utf8');
    await locks.#send('FUNCTION', 'LOAD', 'REPLACE', library);
    return locks;
  }

  /** Waits for a lock. Its holder passes `token` to whatever the lock protects. */
  async acquire(name, ttlMs) {
    const [lock, counter, wakeUp] = ['', ':counter', ':wake-up'].map(
      (suffix) => `lock:{${name}}${suffix}`,
    );
    const owner = randomUUID();
    for (;;) {
      const [token, waitMs] = await this.#once('lock_acquire', 2, lock, counter, owner, ttlMs);
      if (token > 0) {
        return {
          token,
          renew: async () => (await this.#send('FCALL', 'lock_renew', 1, lock, owner, ttlMs)) === 1,
          release: () => this.#send('FCALL', 'lock_release', 2, lock, wakeUp, owner),
        };
      }
      // Another client may be quicker after the wake-up, so only the next attempt decides.
      await this.#send('BLPOP', wakeUp, waitMs / 1000);
    }
  }

  /** Runs a command on a key. Rejects with FENCED if a later holder has used the key. */
  fenced(token, command, key, ...args) {
    return this.#once('fenced', 2, `fence:{${key}}`, key, token, command, ...args);
  }

  close() {
    this.#redis.disconnect();
  }

  /** With ONCE, a call that is sent again gets the reply of its first run. */
  #once(...call) {
    return this.#send('ONCE', randomUUID(), 'FCALL', ...call);
  }

  async #send(...command) {
    for (;;) {
      try {
        return await this.#redis.call(...command);
      } catch (error) {
        if (!isTemporary(error)) throw error;
        await sleep(100);
      }
    }
  }
}

export const isFenced = (error) => error.message.startsWith('FENCED ');
