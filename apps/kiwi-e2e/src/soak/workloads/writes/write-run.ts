import type { SeededRandom } from '@kiwi/kernel/testing';
import { sleep, waitUntil } from '@kiwi/test-cluster';
import { expectNone, within } from '../../stage/stage.ts';
import type { Stage } from '../../stage/stage.ts';
import type { Clients } from '../../stage/workload.ts';
import { GroupPool } from './groups/group-pool.ts';
import { Writer } from './groups/writer.ts';
import { QueueLedger } from './queue/queue-ledger.ts';
import { QueueLoad } from './queue/queue-load.ts';
import { verifyCluster } from './verify-cluster.ts';

const writerCount = 5;
const groupCount = 12;
const answersTimeoutMs = 40_000;
/** In an upgrade, the load runs this long before and after each change. */
const loadMs = 1500;

/** Clients write all types and wait in BLPOP. A model checks their replies and all nodes' data. */
export class WriteRun implements Clients {
  readonly #stage: Stage;
  readonly #dice: SeededRandom;
  readonly #pool: GroupPool;
  readonly #queues: readonly QueueLedger[];
  readonly #violations: string[] = [];
  readonly #isUpgrade: boolean;
  /** In a rebalance, clients use the machines that stay up, and must not notice the kills. */
  readonly #allowsErrors: boolean;
  /** They stay here after they have stopped, until their writes are verified. */
  #clients: (Writer | QueueLoad)[] = [];
  #deliveredBefore: number[] = [];

  constructor(stage: Stage) {
    const { during, faults, workloads } = stage.plan;
    this.#stage = stage;
    this.#dice = stage.dice.fork();
    this.#isUpgrade = during === 'upgrade';
    this.#allowsErrors = during !== 'rebalance' || faults.some((name) => name !== 'kill');
    this.#pool = new GroupPool(groupCount, {
      // The model must know every key of its databases.
      database: workloads.length === 1 && during !== 'reshard' ? 0 : 3,
      isSharded: stage.cluster.node(0).ports.length > 1,
      // Each FLUSHDB would cancel the slot migrations in progress.
      flushes: during !== 'reshard',
    });
    const length = this.#isUpgrade ? 4 : during === 'rebalance' ? 0 : 3;
    this.#queues = Array.from(
      { length },
      (_, i) => new QueueLedger(`queue:${i + 1}`, { isScripted: this.#isUpgrade && i >= 2 }),
    );
  }

  get operations(): number {
    return this.#count('acknowledged');
  }

  async start(): Promise<void> {
    this.#resume();
    const isWorking = () => this.operations > 0 && this.#queues.every((one) => one.delivered > 0);
    await waitUntil('writes and pops succeed', isWorking);
  }

  async beforeFault(): Promise<void> {
    this.#resume();
    await sleep(this.#isUpgrade ? loadMs : this.#dice.integer(50, 400));
  }

  async working(): Promise<void> {
    this.#resume();
    if (!this.#isUpgrade) return sleep(this.#dice.integer(50, 200));
    // A load that has ended at the change would prove nothing about the time after it.
    const before = this.operations;
    await sleep(loadMs);
    await waitUntil('writes are acknowledged after the change', () => this.operations > before);
  }

  async verify(): Promise<void> {
    if (this.#clients.length === 0) return;
    await this.#rest();
    this.#clients = [];
    const queues = this.#queues;
    const { lost, divergent, keys } = await verifyCluster(this.#stage.cluster, this.#pool, queues);
    const idle = queues.filter(
      (one, i) => this.#isUpgrade && one.delivered === this.#deliveredBefore[i],
    );
    const unknown = this.#count('unknown');
    expectNone([
      ...this.#violations,
      ...lost.map((text) => `LOST: ${text}`),
      ...divergent.map((text) => `DIVERGENT: ${text}`),
      ...idle.map(({ key }) => `IDLE: nothing has passed through ${key}`),
      ...(this.#allowsErrors || unknown === 0 ? [] : [`ERROR: ${unknown} unknown outcomes`]),
    ]);
    const popped = queues.reduce((sum, { delivered }) => sum + delivered, 0);
    this.#stage.print(
      `writes: acknowledged=${this.operations} unknown=${unknown} popped=${popped} compared=${keys}`,
    );
  }

  /** After a rebalance, the data must be there without the removed machines. */
  finish = () => (this.#stage.plan.during === 'rebalance' ? this.#rest() : this.verify());
  check = () => this.verify();
  stop = () => Promise.all(this.#clients.map((client) => client.abort()));

  #resume(): void {
    const { cluster, nemesis, counts, signal } = this.#stage;
    if (this.#clients.length > 0 || signal.aborted) return;
    const nodes = nemesis.spared.length > 0 ? nemesis.spared : cluster.nodes;
    const ports = nodes.flatMap((node) => node.ports);
    const watchLost = () => (counts['lostWatches'] = (counts['lostWatches'] ?? 0) + 1);
    const context = {
      ports,
      pool: this.#pool,
      fault: (text: string) => this.#violations.push(`WRONG: ${text}`),
      refused: (line: string) => this.#allowsErrors || this.#violations.push(`ERROR: ${line}`),
      ...(ports.length > nodes.length && { watchLost }),
    };
    this.#deliveredBefore = this.#queues.map(({ delivered }) => delivered);
    this.#clients = [
      ...Array.from({ length: writerCount }, () => new Writer(context, this.#dice.fork())),
      ...this.#queues.map((queue) => new QueueLoad(context, queue, this.#dice.fork())),
    ];
  }

  async #rest(): Promise<void> {
    const resting = Promise.all(this.#clients.map((client) => client.stop()));
    await within(answersTimeoutMs, 'every client has its answers', resting);
  }

  #count(outcome: 'acknowledged' | 'unknown'): number {
    return this.#pool.all.reduce((sum, { group }) => sum + group[outcome], 0);
  }
}
