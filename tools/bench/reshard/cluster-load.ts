import { Cluster } from 'ioredis';
import { times } from '../../common/lists.ts';
import { isValueOf, keyOf, laterValueOf, randomBelow } from '../common/commands.ts';

export const valueBytes = 100;

/** SETs and GETs of random keys through a cluster client. A wrong value counts as an error. */
export class ClusterLoad {
  #client;
  #loops;
  #isOver = false;
  #period = { commands: 0, errors: 0, longestMs: 0 };

  constructor(port: number, keys: number, clients: number) {
    this.#client = new Cluster([{ host: '127.0.0.1', port }], { redisOptions: { protocol: 2 } });
    this.#client.on('error', () => undefined);
    this.#loops = times(clients, () => this.#loop(keys));
  }

  /** The figures of the commands that end while `work` runs. */
  async during(work: () => Promise<unknown>) {
    const period = (this.#period = { commands: 0, errors: 0, longestMs: 0 });
    const begin = performance.now();
    await work();
    const ms = performance.now() - begin;
    return { ...period, ms, rate: (period.commands * 1000) / ms };
  }

  async stop() {
    this.#isOver = true;
    await Promise.all(this.#loops);
    this.#client.disconnect();
  }

  async #loop(keys: number) {
    while (!this.#isOver) {
      const n = randomBelow(keys);
      const begin = performance.now();
      const sent =
        Math.random() < 0.5
          ? this.#client.set(keyOf(n), laterValueOf(n, valueBytes)).then((reply) => reply === 'OK')
          : this.#client.get(keyOf(n)).then((value) => isValueOf(value, n, valueBytes));
      const isRight = await sent.catch(() => false);
      const period = this.#period;
      period[isRight ? 'commands' : 'errors']++;
      period.longestMs = Math.max(period.longestMs, performance.now() - begin);
    }
  }
}
