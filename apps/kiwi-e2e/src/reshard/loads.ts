import { sleep } from '@kiwi/test-cluster';
import type { KiwiCluster, KiwiProcess } from '@kiwi/test-cluster';
import { FeedRun } from '../feeds/feed-run.ts';
import { describeCounts } from '../harness/command-line.ts';
import type { QueueKind } from '../queues/queue-kind.ts';
import { QueueRun } from '../queues/queue-run.ts';
import { finishQueues, pinnedDatabase } from '../queues/queue-soak.ts';
import type { Outage } from './push-ledger.ts';
import { PushRun } from './push-run.ts';
import type { Pusher } from './pushers.ts';

export const patienceMs = 240_000;

/** All clients of the reshard soak, and the outages that they must survive. */
export class Loads {
  readonly #cluster: KiwiCluster;
  readonly #feed: FeedRun;
  readonly #pushes: readonly PushRun[];
  readonly #queues: QueueRun[] = [];
  readonly #outages: Outage[] = [];
  #kills = 0;

  constructor(cluster: KiwiCluster, pushers: readonly Pusher[]) {
    this.#cluster = cluster;
    this.#feed = new FeedRun(cluster);
    this.#pushes = pushers.map((pusher) => new PushRun(pusher, cluster));
  }

  async start(): Promise<void> {
    for (const run of [...this.#pushes, this.#feed]) await run.start();
    await this.working();
  }

  /** The queues use all ports, so they start when all processes run. */
  async startQueues(kinds: readonly QueueKind[]): Promise<void> {
    this.#queues.push(...kinds.map((kind) => new QueueRun(kind, this.#cluster, pinnedDatabase)));
    for (const run of this.#queues) await run.start();
    await this.working();
  }

  async working(): Promise<void> {
    await Promise.all([this.#feed, ...this.#pushes, ...this.#queues].map((run) => run.working()));
  }

  /** Restarts a machine with all its processes, and waits until all clients work again. */
  async restart(node: KiwiProcess, how: 'kill' | 'stop'): Promise<void> {
    const id = this.#cluster.nodes.indexOf(node) + 1;
    const began = Date.now();
    const ending = node[how]();
    if (how === 'kill') this.#kills++;
    for (const run of this.#queues) {
      if (how === 'kill') run.noteKill(this.#kills, id);
      else run.noteStop(id);
    }
    await ending;
    const dead = Date.now();
    await sleep(Math.random() * 2000);
    node.launch();
    await node.ready(patienceMs);
    const working = this.working().then(() => true);
    while (!(await Promise.race([working, sleep(2000).then(() => false)]))) {
      for (const run of this.#queues) await run.replaceHungWorkers();
    }
    this.#outages.push({ began, dead, ended: Date.now() });
  }

  /** Stops all clients. Resolves with whether none of them has found a fault. */
  async finish(print: (line: string) => void): Promise<boolean> {
    for (const run of this.#pushes) run.stop();
    const passes = [await finishQueues(this.#queues, print)];
    const faults = await this.#feed.finish(print);
    const acknowledged = this.#feed.ledger.count('acknowledged');
    print(`feed: ${describeCounts({ acknowledged, ...faults })}`);
    passes.push(Object.values(faults).every((count) => count === 0));
    for (const run of this.#pushes) passes.push(await run.finish(this.#outages, print));
    return passes.every(Boolean);
  }

  async stop(): Promise<void> {
    for (const run of [this.#feed, ...this.#pushes]) run.stop();
    await Promise.all(this.#queues.map((run) => run.stop()));
  }
}
