import assert from 'node:assert/strict';
import { mkdirSync } from 'node:fs';
import { join } from 'node:path';
import { isDeepStrictEqual } from 'node:util';
import { ask, runProgram, serverProgram, waitUntil } from '@kiwi/test-cluster';
import type { KiwiProcess } from '@kiwi/test-cluster';
import { expectOnlyCopyIsAwaited } from '../../durability/lost-directory.ts';
import { buildPreviousRelease } from '../../releases/previous-build.ts';
import { previousRelease } from '../../releases/release-list.ts';
import { operate } from '../../shards/machines.ts';
import type { Rounds } from '../rounds/rounds.ts';
import type { Stage } from '../stage/stage.ts';
import type { Operation } from './operation.ts';

/**
 * Upgrades all nodes from the previous release, rolls them back, upgrades them again and
 * finalizes. Faults come while releases are mixed.
 */
export const upgrade: Operation = {
  standalone: true,
  flags: ['--enable-debug-command=local'],

  prepare(stage) {
    const { number, commit } = previousRelease();
    stage.print(`The previous release is ${number}, commit ${commit}.`);
    runs.set(stage, new UpgradeRun(stage, buildPreviousRelease()));
  },

  run: async (stage, rounds) => runs.get(stage)?.run(rounds),
};

const runs = new WeakMap<Stage, UpgradeRun>();

class UpgradeRun {
  readonly #stage: Stage;
  readonly #previous: string;
  readonly #backup: string;
  #isManual = true;

  constructor(stage: Stage, previous: string) {
    const { cluster, nemesis } = stage;
    this.#stage = stage;
    this.#previous = previous;
    this.#backup = join(cluster.directory, 'backup');
    mkdirSync(this.#backup);
    for (const node of cluster.nodes) node.program = previous;
    nemesis.launchOf = ({ program }) => {
      const holds = this.#isManual && program === serverProgram;
      return [
        [
          `--backup-target=${this.#backup}`,
          ...(holds ? ['--cluster-finalize-upgrades=manual'] : []),
        ],
      ];
    };
  }

  async run(rounds: Rounds): Promise<void> {
    const { cluster, dice, nemesis, plan, print } = this.#stage;
    const { nodes } = cluster;
    const verify = async () => {
      await rounds.all('verify');
      // Other workloads keep writing between the rounds.
      if (plan.workloads.join() === 'writes') await expectEqualDigests(this.#stage);
    };
    await rounds.begin().then(verify);
    await this.#upgradeAll(rounds, verify);
    await this.#expectState('can_roll_back');
    await rounds.round(() => this.#rollBack()).then(verify);

    this.#isManual = plan.seed % 2 === 1;
    print(`The second upgrade is finalized ${this.#isManual ? 'manually' : 'automatically'}.`);
    await this.#upgradeAll(rounds, verify);
    if (this.#isManual) {
      await this.#expectState('can_roll_back');
      const finalize = async () => void (await operate(dice.pick(nodes), 'upgrade', '--finalize'));
      await rounds.round(finalize).then(verify);
    }
    await this.#expectState('is_finalized');
    await rounds.round(() => nemesis.kill(...nodes)).then(verify);
    await this.#expectState('is_finalized');
    if (nodes.length !== 3) return;
    await rounds.round(() => expectOnlyCopyIsAwaited(cluster, nemesis)).then(verify);
  }

  async #upgradeAll(rounds: Rounds, verify: () => Promise<void>): Promise<void> {
    const { cluster, dice, nemesis, plan } = this.#stage;
    for (const [done, node] of dice.shuffled(cluster.nodes).entries()) {
      await rounds.round(async () => {
        // Not every operator stops a node gently.
        await (nemesis.dice.chance(0.5) ? nemesis.stop([node]) : nemesis.kill(node));
        await nemesis.while(0, 1000);
        node.program = serverProgram;
      });
      await verify();
      const isMixed = done < cluster.nodes.length - 1;
      for (let i = 0; i < plan.rounds && isMixed; i++) await rounds.fault().then(verify);
    }
  }

  /** The previous release must read the checkpoints, logs and backup that this one has written. */
  async #rollBack(): Promise<void> {
    const { cluster, nemesis } = this.#stage;
    for (const port of cluster.nodes.flatMap(({ ports }) => ports)) {
      await waitUntil('SAVE works', async () => (await ask({ port }, 'SAVE')) === 'OK');
    }
    await operate(cluster.node(0), 'backup');
    await nemesis.kill(...cluster.nodes);
    const restore = ['restore', this.#backup, `--data-dir=${join(cluster.directory, 'restored')}`];
    const { code, output } = await runProgram(process.execPath, [this.#previous, ...restore]);
    assert.equal(code, 0, output);
    for (const node of cluster.nodes) node.program = this.#previous;
  }

  async #expectState(field: 'can_roll_back' | 'is_finalized'): Promise<void> {
    for (const node of this.#stage.cluster.nodes) {
      let state = '';
      await waitUntil(
        () => `${field} is true in ${state}`,
        async () => JSON.parse((state = await operate(node, 'upgrade', '--json')))[field] === true,
      );
    }
  }
}

async function expectEqualDigests({ cluster }: Stage): Promise<void> {
  const digestsOf = ({ ports }: KiwiProcess) =>
    Promise.all(ports.map((port) => ask({ port }, 'DEBUG', 'DIGEST')));
  const digests = await Promise.all(cluster.nodes.map(digestsOf));
  const areEqual = digests.every((ofNode) => isDeepStrictEqual(ofNode, digests[0]));
  if (!areEqual || digests.flat().some((digest) => typeof digest !== 'string')) {
    throw new Error(`DIVERGENT: the digests are ${JSON.stringify(digests)}`);
  }
}
