import { mkdirSync } from 'node:fs';
import { join } from 'node:path';
import { clusterStatus, sleep, waitUntil } from '@kiwi/test-cluster';
import { describeCounts } from '../../../harness/command-line.ts';
import { operate } from '../../../shards/machines.ts';
import type { Rounds } from '../../rounds/rounds.ts';
import { expectNone, isSharded } from '../../stage/stage.ts';
import type { Stage } from '../../stage/stage.ts';
import type { Operation } from '../operation.ts';
import { replaceMember, reshardAndBack } from './cluster-churn.ts';
import { growthBetween } from './comparison.ts';
import type { Sample } from './comparison.ts';
import { Probes } from './probes.ts';
import { restartOf, sampleOf } from './samples.ts';

/** More than the two minutes for which replies are kept for retries. */
const skipMs = 150_000;
/** With shards, a machine's id ends at 999, and each round takes one. */
const roundsMax = 900;
/** A leak stays, but idle connections between shards end within this time. */
const settleMs = 12_000;

const runs = new WeakMap<Stage, GrowthRun>();

/** Churns members, shards and backups, and compares the nodes after N and 10 N rounds. */
export const growth: Operation = {
  standalone: true,
  defaults: { workloads: ['churn'], faults: [], rounds: 1 },
  flags: ['--backup-interval-ms=500', '--checkpoint-trailing-bytes=65536'],
  objection: ({ workloads, faults, rollingRestarts, rounds }) =>
    (workloads.join() !== 'churn' && 'needs constant data, so its only workload is churn') ||
    (faults.length + rollingRestarts > 0 && 'needs nodes that stay up, so it takes no faults') ||
    ((rounds < 1 || 10 * rounds > roundsMax) && `needs 1 to ${roundsMax / 10} in --rounds`),
  prepare: (stage, flags) => void runs.set(stage, new GrowthRun(stage, flags)),
  run: async (stage, rounds) => runs.get(stage)?.run(rounds),
};

/**
 * Node 1 leads, and lives through the whole run. Node 2 keeps its directory, and restarts after
 * each sample. The third member is a new one in each round.
 */
class GrowthRun {
  readonly #stage: Stage;
  readonly #flags: readonly string[];
  readonly #probes: Probes;

  constructor(stage: Stage, flags: readonly string[]) {
    const { cluster, nemesis, plan } = stage;
    this.#stage = stage;
    this.#flags = flags;
    this.#probes = new Probes(stage);
    const backup = join(cluster.directory, 'backup');
    mkdirSync(backup);
    const own = [`--backup-target=${backup}`, ...(plan.nodes > 1 ? ['--preferred-leaders=1'] : [])];
    nemesis.launchOf = (node) => [own, { engineFlags: this.#probes.flagsOf(node) }];
  }

  async run(rounds: Rounds): Promise<void> {
    const { plan, counts } = this.#stage;
    await rounds.begin();
    const startMs = Date.now();
    const leftMs = (share: number) => startMs + share * plan.minutes * 60_000 - Date.now();
    const fitsAnother = () => leftMs(0.1) > (Date.now() - startMs) / rounds.count;
    while (rounds.count < plan.rounds || fitsAnother()) {
      await this.#round(rounds);
    }
    const earlyRounds = (counts['earlyRounds'] = rounds.count);
    const early = await this.#sample(rounds);
    const earlyRestart = await this.#restart();
    while (rounds.count < 10 * earlyRounds || leftMs(1) > 0) await this.#round(rounds);
    let grown = growthBetween(early, await this.#sample(rounds));
    if (grown.length > 0) {
      await sleep(settleMs);
      // Only what has grown counts again, because the snapshots have raised the resident memory.
      const measureOf = (text: string) => text.split(' has grown')[0];
      const suspects = new Set(grown.map(measureOf));
      const again = growthBetween(early, await this.#sample(rounds));
      grown = again.filter((text) => suspects.has(measureOf(text)));
    }
    expectNone([...grown, ...growthBetween(earlyRestart, await this.#restart())]);
  }

  /** A run for some minutes leaves the machine to others for at least a third of its time. */
  async #round(rounds: Rounds): Promise<void> {
    const { minutes } = this.#stage.plan;
    const startMs = Date.now();
    await rounds.round(() => this.#churn());
    const tookMs = Date.now() - startMs;
    if (minutes > 0) await sleep(Math.max(tookMs / 2, (minutes * 60_000) / roundsMax - tookMs));
  }

  async #churn(): Promise<void> {
    const stage = this.#stage;
    const skip = () => this.#probes.skip(skipMs);
    if (stage.plan.nodes > 1) await replaceMember(stage, this.#flags);
    await (isSharded(stage) ? reshardAndBack(stage, skip) : skip());
    await operate(stage.cluster.node(0), 'backup');
  }

  async #sample(rounds: Rounds): Promise<Sample> {
    const { cluster, plan } = this.#stage;
    const lasting = cluster.nodes.slice(0, 2);
    await this.#probes.skip(skipMs);
    await rounds.all('verify');
    // A leader has more series and connections, so both samples must find the same roles.
    for (const port of cluster.node(0).ports) {
      const leads = async () => (await clusterStatus(port))?.role === 'leader';
      await waitUntil(`node 1 leads at port ${port}`, leads, 1000 * plan.readySeconds);
    }
    return this.#print(await sampleOf(this.#stage, this.#probes, lasting));
  }

  async #restart(): Promise<Sample> {
    const { cluster } = this.#stage;
    const node = cluster.nodes[1] ?? cluster.node(0);
    return this.#print(await restartOf(this.#stage, this.#probes, node));
  }

  #print(sample: Sample): Sample {
    for (const [name, figures] of sample) this.#stage.print(`${name}: ${describeCounts(figures)}`);
    return sample;
  }
}
