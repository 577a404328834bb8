import { rmSync } from 'node:fs';
import { messageOf } from '@kiwi/kernel';
import { SeededRandom } from '@kiwi/kernel/testing';
import { KiwiCluster } from '@kiwi/test-cluster';
import { crashRound } from './crash-round.ts';
import type { RoundResult } from './crash-round.ts';
import { QueueLedger } from './queue/queue-ledger.ts';
import { GroupPool } from './workload/group-pool.ts';
import type { Expectations } from './workload/group-pool.ts';

/**
 * Flags for the nodes of a crash test, in addition to their addresses. Short time-outs make rounds
 * short. With tiny limits, a few hundred milliseconds of load are enough for a checkpoint, and for
 * compacting the log beyond an absent node. Slow transfers give faults time to hit in the middle of
 * them.
 */
const crashServerFlags: readonly string[] = [
  '--cluster-heartbeat-interval-ms=50',
  '--cluster-election-timeout-min-ms=400',
  '--cluster-election-timeout-max-ms=800',
  '--checkpoint-log-bytes=65536',
  '--checkpoint-interval-ms=300',
  '--checkpoint-trailing-bytes=16384',
  '--checkpoint-send-bytes-per-second=4194304',
];

/** The second member keeps its data on disk and nothing in memory, so clusters have both kinds. */
const crashMemberFlags = { 2: ['--storage-memory-bytes=0'] };

/** One in this many rounds runs on a standalone node, the others on three nodes. */
const roundsPerStandalone = 5;
/** It comes early, so that a short test has both sizes. */
const firstStandaloneRound = 3;
const groupCount = 12;
const queueCount = 3;

export interface CrashTestOptions {
  readonly rounds: number;
  readonly seed: number;
  /** After this many rounds, a new, empty cluster replaces the old one. */
  readonly freshEvery: number;
  /** Additional flags. They override `crashServerFlags`. */
  readonly serverFlags: readonly string[];
}

export interface CrashTotals {
  /** Number of completed rounds. */
  readonly rounds: number;
  /** Number of keys without their acknowledged value, and of wrong replies. */
  readonly lost: number;
  /** Number of keys whose values differ between nodes. */
  readonly divergent: number;
  /**
   * Why the test ended early: a node did not come back, or died on its own. Null without such a
   * failure.
   */
  readonly broken: string | null;
}

interface World extends Expectations {
  readonly cluster: KiwiCluster;
  rounds: number;
}

/**
 * Runs rounds of crashes until one fails. In that case it keeps the data directories and the nodes'
 * output.
 */
export class CrashTest {
  readonly #options: CrashTestOptions;
  readonly #say: (line: string) => void;
  readonly #dice: SeededRandom;
  readonly #worlds = new Map<number, World>();
  readonly #checkpoints = new CheckpointCount();

  constructor(options: CrashTestOptions, say: (line: string) => void) {
    this.#options = options;
    this.#say = say;
    this.#dice = new SeededRandom(options.seed);
  }

  async run(): Promise<CrashTotals> {
    const totals = await this.#rounds();
    this.#say(String(this.#checkpoints));
    return totals;
  }

  /** Number of checkpoints that the nodes have written so far. */
  get checkpointsSaved(): number {
    return this.#checkpoints.counts.saved;
  }

  async #rounds(): Promise<CrashTotals> {
    const { rounds } = this.#options;
    for (let round = 1; round <= rounds; round++) {
      const size = round % roundsPerStandalone === firstStandaloneRound ? 1 : 3;
      const started = performance.now();
      let result: RoundResult;
      try {
        const world = await this.#world(size);
        world.rounds++;
        result = await crashRound(world.cluster, world, this.#dice.fork());
      } catch (error) {
        const broken = messageOf(error);
        this.#say(`round ${round}, ${nodes(size)}: ${broken}`);
        await this.#keepData();
        return { rounds: round, lost: 0, divergent: 0, broken };
      }
      const seconds = ((performance.now() - started) / 1000).toFixed(1);
      this.#say(`round ${round}, ${nodes(size)}: ${describe(result)}, ${seconds} s`);
      const [lost, divergent] = [result.lost.length, result.divergent.length];
      if (lost + divergent > 0) {
        for (const fault of result.lost.slice(0, 20)) this.#say(`  LOST: ${fault}`);
        for (const fault of result.divergent.slice(0, 20)) this.#say(`  DIVERGENT: ${fault}`);
        await this.#keepData();
        return { rounds: round, lost, divergent, broken: null };
      }
    }
    await this.#removeAll();
    return { rounds, lost: 0, divergent: 0, broken: null };
  }

  /** Kills every process at once, for a harness that is about to exit. */
  killNow(): void {
    for (const { cluster } of this.#worlds.values()) {
      for (const node of cluster.nodes) node.signal('SIGKILL');
    }
  }

  /** Kills every process and removes all data at once, after an interrupt. */
  abandon(): void {
    this.killNow();
    for (const { cluster } of this.#worlds.values()) {
      rmSync(cluster.directory, { recursive: true, force: true, maxRetries: 5 });
    }
  }

  /** The cluster of this size. Replaces an old one by a new one. */
  async #world(size: number): Promise<World> {
    const known = this.#worlds.get(size);
    if (known !== undefined && known.rounds < this.#options.freshEvery) return known;
    await known?.cluster.destroy();
    this.#worlds.delete(size);
    const flags = [...crashServerFlags, ...this.#options.serverFlags];
    const cluster = await KiwiCluster.prepared(size, flags, crashMemberFlags);
    this.#checkpoints.watch(cluster);
    const pool = new GroupPool(groupCount, cluster.node(0).ports.length > 1);
    const queues = Array.from({ length: queueCount }, (_, i) => new QueueLedger(`queue:${i + 1}`));
    const world = { cluster, pool, queues, rounds: 0 };
    this.#worlds.set(size, world);
    await world.cluster.launch();
    return world;
  }

  async #removeAll(): Promise<void> {
    await Promise.all([...this.#worlds.values()].map(({ cluster }) => cluster.destroy()));
  }

  async #keepData(): Promise<void> {
    for (const { cluster } of this.#worlds.values()) {
      this.#say(`data and output are kept in ${await cluster.keepFiles()}`);
    }
    this.#say(`seed=${this.#options.seed}`);
  }
}

function nodes(count: number): string {
  return count === 1 ? 'one node' : `${count} nodes`;
}

function describe({ story, acknowledged, unknown, popped, keys }: RoundResult): string {
  return `${story}: ${acknowledged} acknowledged, ${unknown} unknown, ${popped} popped, ${keys} keys compared`;
}

const events = ['saved', 'loaded', 'installed'] as const;

/**
 * Counts the checkpoints that nodes log, because a crash test without checkpoints would prove
 * little.
 */
class CheckpointCount {
  /** Checkpoints written, loaded at a start, and received from a peer. */
  readonly counts = { saved: 0, loaded: 0, installed: 0 };

  watch(cluster: KiwiCluster): void {
    for (const node of cluster.nodes) {
      node.onOutput((text) => {
        for (const event of events) {
          this.counts[event] += text.split(`checkpoint_${event}`).length - 1;
        }
      });
    }
  }

  toString(): string {
    const { saved, loaded, installed } = this.counts;
    return `checkpoints: ${saved} saved, ${loaded} loaded, ${installed} received from a peer`;
  }
}
