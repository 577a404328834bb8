import { sleep } from '@kiwi/test-cluster';
import type { KiwiCluster } from '@kiwi/test-cluster';
import type { Driver, DriverConnection } from './drivers.ts';

const workerCount = 10;
const retryMs = 20;
const pushEveryMs = 4;

/** The ports of a cluster, beginning with the node to which a plain client connects. */
function portsFrom(cluster: KiwiCluster, first: number): number[] {
  const ports = cluster.nodes.map(({ port }) => port);
  return [...ports.slice(first), ...ports.slice(0, first)];
}

/**
 * Ten workers that wait for jobs, distributed over the nodes of a cluster. A worker moves a job to
 * its own list, and from there to the list of finished jobs. When its connection breaks, the worker
 * or its library may move a job twice. That is harmless, because the worker checks its list again.
 */
export class JobQueue {
  /** Number of jobs that each worker has finished. */
  readonly finished: number[] = Array.from({ length: workerCount }, () => 0);
  /** Number of commands with an unknown outcome. */
  unknownOutcomes = 0;
  readonly #key: string;
  readonly #connections: DriverConnection[] = [];
  #pushed = 0;
  #isPushing = true;
  #isWorking = true;
  #pushing: Promise<void> = Promise.resolve();
  #working: Promise<void>[] = [];

  /** @param tag part of all keys, so that they share a hash slot but nothing with other queues */
  constructor(tag: string) {
    this.#key = `{${tag}}`;
  }

  async start(driver: Driver, cluster: KiwiCluster): Promise<void> {
    // node-redis creates a client much faster if the previous one had the same options.
    const connecting = this.finished.map((_, i) =>
      driver.connect(portsFrom(cluster, Math.floor((i * cluster.nodes.length) / workerCount))),
    );
    this.#connections.push(...(await Promise.all(connecting)));
    this.#working = this.#connections.map((connection, i) => this.#work(connection, i));
  }

  /** Pushes jobs until it is stopped, over a connection that must not fail. */
  push(producer: DriverConnection): void {
    this.#pushing = (async () => {
      while (this.#isPushing) {
        await producer.call('LPUSH', `${this.#key}jobs`, String(++this.#pushed));
        await sleep(pushEveryMs);
      }
    })();
    // `stopPushing` reports the error.
    this.#pushing.catch(() => undefined);
  }

  async stopPushing(): Promise<number> {
    this.#isPushing = false;
    await this.#pushing;
    return this.#pushed;
  }

  /** The finished jobs, in the order in which they were finished. */
  async done(client: DriverConnection): Promise<number[]> {
    const jobs = (await client.call('LRANGE', `${this.#key}done`, '0', '-1')) as string[];
    return jobs.map(Number);
  }

  async stop(): Promise<void> {
    this.#isPushing = false;
    this.#isWorking = false;
    await Promise.all(this.#connections.splice(0).map((connection) => connection.close()));
    await Promise.all(this.#working);
  }

  async #work(connection: DriverConnection, index: number): Promise<void> {
    const own = `${this.#key}taken:${index}`;
    let mayHaveJobs = true;
    // Each round sends one command. A closed cluster client of ioredis would keep it for ever.
    while (this.#isWorking) {
      try {
        if (!mayHaveJobs) {
          // A broken connection may leave a job too.
          mayHaveJobs = true;
          await connection.call('BLMOVE', `${this.#key}jobs`, own, 'RIGHT', 'LEFT', '0');
        } else if (await this.#finishOne(connection, own)) this.#count(index);
        else mayHaveJobs = false;
      } catch {
        if (!this.#isWorking) return;
        this.unknownOutcomes++;
        await sleep(retryMs);
      }
    }
  }

  #count(index: number): void {
    this.finished[index] = (this.finished[index] ?? 0) + 1;
  }

  async #finishOne(connection: DriverConnection, own: string): Promise<boolean> {
    const job = await connection.call('LMOVE', own, `${this.#key}done`, 'RIGHT', 'RIGHT');
    return job !== null;
  }
}
