import { plainReply } from '@kiwi/resp-protocol/testing';
import { waitUntil, withClient } from '@kiwi/test-cluster';
import { report } from '../../stage/stage.ts';
import type { Stage } from '../../stage/stage.ts';
import type { Clients } from '../../stage/workload.ts';
import { errorsBeside, faultsOfPushes } from './push-ledger.ts';
import type { Push } from './push-ledger.ts';
import { listCount } from './pushers.ts';
import type { Pusher } from './pushers.ts';

/** One client that pushes, and what it reports. */
export class PushRun implements Clients {
  readonly #pusher: Pusher;
  readonly #stage: Stage;
  readonly #prefix: string;
  readonly #pushes: Push[] = [];
  readonly #stopping = new AbortController();

  constructor(stage: Stage, pusher: Pusher) {
    this.#pusher = pusher;
    this.#stage = stage;
    this.#prefix = `${pusher.name}:`;
  }

  get operations(): number {
    return this.#pushes.filter(({ error }) => error === null).length;
  }

  start(): Promise<void> {
    return this.#pusher.start({
      cluster: this.#stage.cluster,
      prefix: this.#prefix,
      signal: this.#stopping.signal,
      onPush: (push) => this.#pushes.push(push),
    });
  }

  /** Waits until so many further pushes in a row have succeeded that all shards have had some. */
  async working(): Promise<void> {
    const before = this.#pushes.length;
    const row = 40;
    await waitUntil(
      () => `${this.#pusher.name} pushes; its last: ${JSON.stringify(this.#pushes.at(-1))}`,
      () =>
        this.#pushes.length > before + row &&
        this.#pushes.slice(-row).every(({ error }) => error === null),
    );
  }

  async stop(): Promise<void> {
    this.#stopping.abort();
  }

  /** The lists must be right, and an outage must explain every error. */
  async finish(): Promise<void> {
    await this.stop();
    const { outages } = this.#stage.nemesis;
    // A library times out at a silent node, and sends a push again up to three times.
    const retried = outages.flatMap((one) =>
      one.kind === 'kill' || one.kind === 'stop'
        ? one
        : [1, 2, 3].map(() => ({ ...one, dead: one.ended })),
    );
    const { name, retries } = this.#pusher;
    const lists = await withClient(this.#stage.cluster.node(0), (client) => {
      const read = async (i: number) =>
        plainReply(await client.command('LRANGE', this.#prefix + i, '0', '-1')) as string[];
      return Promise.all(Array.from({ length: listCount }, (_, i) => read(i)));
    });
    const numbers = lists.map((list) => list.map(Number));
    const unexplained = errorsBeside(outages, this.#pushes);
    const faults = {
      ...faultsOfPushes(this.#pushes, numbers, retries ? retried : []),
      errorsWithoutOutage: unexplained.length,
    };
    const acknowledged = this.operations;
    const errors = this.#pushes.length - acknowledged;
    for (const error of new Set(unexplained)) this.#stage.print(`${name}: ${error}`);
    report(this.#stage, name, { acknowledged, errors }, faults);
  }
}
