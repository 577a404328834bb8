import { plainReply } from '@kiwi/resp-protocol/testing';
import { waitUntil, withClient } from '@kiwi/test-cluster';
import type { KiwiCluster } from '@kiwi/test-cluster';
import { describeCounts } from '../harness/command-line.ts';
import { errorsBeside, faultsOfPushes } from './push-ledger.ts';
import type { Outage, Push } from './push-ledger.ts';
import { listCount } from './pushers.ts';
import type { Pusher } from './pushers.ts';

const patienceMs = 120_000;

/** One client that pushes, and what it reports. */
export class PushRun {
  readonly #pusher: Pusher;
  readonly #cluster: KiwiCluster;
  readonly #prefix: string;
  readonly #pushes: Push[] = [];
  readonly #stopping = new AbortController();

  constructor(pusher: Pusher, cluster: KiwiCluster) {
    this.#pusher = pusher;
    this.#cluster = cluster;
    this.#prefix = `${pusher.name}:`;
  }

  start(): Promise<void> {
    return this.#pusher.start({
      ...{ cluster: this.#cluster, prefix: this.#prefix, signal: this.#stopping.signal },
      onPush: (push) => this.#pushes.push(push),
    });
  }

  /** Waits until so many further pushes in a row have succeeded that all shards have had some. */
  async working(): Promise<void> {
    const [before, row] = [this.#pushes.length, 40];
    await waitUntil(
      () => `${this.#pusher.name} pushes; its last: ${JSON.stringify(this.#pushes.at(-1))}`,
      () =>
        this.#pushes.length > before + row &&
        this.#pushes.slice(-row).every(({ error }) => error === null),
      patienceMs,
    );
  }

  stop(): void {
    this.#stopping.abort();
  }

  /** Resolves with whether the lists are right, and an outage explains every error. */
  async finish(outages: readonly Outage[], print: (line: string) => void): Promise<boolean> {
    const { name, retries } = this.#pusher;
    const lists = await withClient(this.#cluster.node(0), (client) => {
      const read = async (i: number) =>
        plainReply(await client.command('LRANGE', this.#prefix + i, '0', '-1')) as string[];
      return Promise.all(Array.from({ length: listCount }, (_, i) => read(i)));
    });
    const numbers = lists.map((list) => list.map(Number));
    const unexplained = errorsBeside(outages, this.#pushes);
    const faults = {
      ...faultsOfPushes(this.#pushes, numbers, retries ? outages : []),
      errorsWithoutOutage: unexplained.length,
    };
    const acknowledged = this.#pushes.filter(({ error }) => error === null).length;
    const errors = this.#pushes.length - acknowledged;
    for (const error of new Set(unexplained)) print(`${name}: ${error}`);
    print(`${name}: ${describeCounts({ acknowledged, errors, ...faults })}`);
    return Object.values(faults).every((count) => count === 0);
  }
}
