import { isDeepStrictEqual } from 'node:util';
import { release } from '@kiwi/kernel';
import { SeededRandom } from '@kiwi/kernel/testing';
import { ask, KiwiCluster, secretFlag, serverProgram, sleep, waitUntil } from '@kiwi/test-cluster';
import type { KiwiProcess } from '@kiwi/test-cluster';
import { crashRound } from '../crash/crash-round.ts';
import type { Nemesis } from '../crash/faults/nemesis.ts';
import { QueueLedger } from '../crash/queue/queue-ledger.ts';
import { GroupPool } from '../crash/workload/group-pool.ts';
import type { Expectations } from '../crash/workload/group-pool.ts';
import { expectFeatureWaits, expectFeatureWorks, waitForSwitch } from './new-feature.ts';
import { expectSearchWaits, expectSearchWorks } from './new-search.ts';

/** The load runs this long before and after each change. */
const loadMs = 1500;
const groupCount = 12;

/**
 * Checkpoints are frequent, and the second member has its data on disk. The extreme settings of the
 * crash test would leave that member ever further behind a load that lasts this long.
 */
const serverFlags = [
  '--checkpoint-log-bytes=1048576',
  '--checkpoint-interval-ms=2000',
  '--checkpoint-trailing-bytes=65536',
  '--enable-debug-command=local',
];
const memberFlags = { 2: ['--storage-memory-bytes=67108864'] };

export interface UpgradeOptions {
  /** The `main.js` of the previous release. */
  readonly previousProgram: string;
  readonly shards: number;
  readonly seed: number;
}

/**
 * Replaces three nodes of the previous release one after the other, under the load of the crash
 * test, and checks all data after each step. It rejects at the first fault, and keeps the files.
 */
export class UpgradeTest {
  readonly totals = { acknowledged: 0, unknown: 0, popped: 0 };
  readonly #cluster: KiwiCluster;
  readonly #expectations: Expectations;
  readonly #dice: SeededRandom;
  readonly #say: (line: string) => void;

  private constructor(cluster: KiwiCluster, seed: number, say: (line: string) => void) {
    this.#cluster = cluster;
    this.#dice = new SeededRandom(seed);
    this.#say = say;
    this.#expectations = {
      pool: new GroupPool(groupCount, cluster.node(0).ports.length > 1),
      queues: [1, 2, 3, 4].map((n) => new QueueLedger(`queue:${n}`, { isScripted: n > 2 })),
    };
  }

  static async run({ previousProgram, shards, seed }: UpgradeOptions, say: (line: string) => void) {
    const flags = [...serverFlags];
    if (shards > 1) flags.push(`--shards=${shards}`, secretFlag);
    const cluster = await KiwiCluster.prepared(3, flags, memberFlags);
    for (const node of cluster.nodes) node.program = previousProgram;
    const test = new UpgradeTest(cluster, seed, say);
    try {
      await test.#steps();
    } catch (error) {
      say(`data and output are kept in ${await cluster.keepFiles()}`);
      throw error;
    }
    await cluster.destroy();
    return test.totals;
  }

  async #steps(): Promise<void> {
    const { nodes } = this.#cluster;
    await this.#cluster.launch();
    await this.#round('previous release', () => sleep(loadMs));
    const first = this.#dice.integer(0, nodes.length - 1);
    const order = [...nodes.slice(first), ...nodes.slice(0, first)];
    for (const [done, node] of order.entries()) {
      const isLast = done === nodes.length - 1;
      await this.#round(isLast ? 'last node and switch' : 'next node', async (nemesis) => {
        await sleep(loadMs);
        await this.#replace(node, nemesis);
        await (isLast ? waitForSwitch(node) : expectFeatureWaits(node));
        if (!isLast) await expectSearchWaits(node);
        await this.#expectWrites();
      });
    }
    await expectFeatureWorks(nodes);
    await expectSearchWorks(nodes);
    await this.#round('restart of all', async (nemesis) => {
      await sleep(loadMs);
      await nemesis.kill(...nodes);
      await nemesis.heal();
    });
    await expectFeatureWorks(nodes);
    await expectSearchWorks(nodes);
  }

  /** Not every operator stops a node gently, so some are killed. */
  async #replace(node: KiwiProcess, nemesis: Nemesis): Promise<void> {
    await (nemesis.dice.chance(0.5) ? nemesis.terminate(node) : nemesis.kill(node));
    await nemesis.while(0, 1000);
    node.program = serverProgram;
    await nemesis.heal();
    const { version } = await node.status();
    if (version !== release) throw new Error(`the replaced node runs ${version}`);
  }

  /** A load that has ended at the change would prove nothing about the time after it. */
  async #expectWrites(): Promise<void> {
    const count = () =>
      this.#expectations.pool.all.reduce((sum, { group }) => sum + group.acknowledged, 0);
    const before = count();
    await sleep(loadMs);
    await waitUntil('writes are acknowledged after the change', () => count() > before);
  }

  async #round(name: string, strike: (nemesis: Nemesis) => Promise<void>): Promise<void> {
    const { queues } = this.#expectations;
    const before = queues.map(({ delivered }) => delivered);
    const result = await crashRound(this.#cluster, this.#expectations, this.#dice.fork(), strike);
    const { story, acknowledged, unknown, popped, keys } = result;
    const statuses = await Promise.all(this.#cluster.nodes.map((node) => node.status()));
    this.#say(
      `${name}${story && ` (${story})`}: ${statuses.map(({ version }) => version).join(' ')}, ` +
        `${acknowledged} acknowledged, ${unknown} unknown, ${popped} popped, ${keys} keys compared`,
    );
    const idle = queues.filter(({ delivered }, i) => delivered === before[i]);
    const faults = [
      ...result.lost.map((fault) => `LOST: ${fault}`),
      ...result.divergent.map((fault) => `DIVERGENT: ${fault}`),
      ...idle.map(({ key }) => `IDLE: nothing has passed through ${key}`),
    ];
    if (faults.length > 0) throw new Error(faults.slice(0, 20).join('\n'));
    await this.#expectEqualDigests();
    this.totals.acknowledged += acknowledged;
    this.totals.unknown += unknown;
    this.totals.popped += popped;
  }

  async #expectEqualDigests(): Promise<void> {
    const digestsOf = ({ ports }: KiwiProcess) =>
      Promise.all(ports.map((port) => ask({ port }, 'DEBUG', 'DIGEST')));
    const digests = await Promise.all(this.#cluster.nodes.map(digestsOf));
    const areEqual = digests.every((ofNode) => isDeepStrictEqual(ofNode, digests[0]));
    if (!areEqual || digests.flat().some((digest) => typeof digest !== 'string')) {
      throw new Error(`DIVERGENT: the digests are ${JSON.stringify(digests)}`);
    }
  }
}
