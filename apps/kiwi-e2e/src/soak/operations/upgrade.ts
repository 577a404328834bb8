import { execFileSync } from 'node:child_process';
import { isDeepStrictEqual } from 'node:util';
import { release } from '@kiwi/kernel';
import { ask, serverProgram } from '@kiwi/test-cluster';
import type { KiwiProcess } from '@kiwi/test-cluster';
import { root } from '../../docs/repository-files.ts';
import { expectOnlyCopyIsAwaited } from '../../durability/lost-directory.ts';
import { previousRelease } from '../../releases/release-list.ts';
import type { Stage } from '../stage/stage.ts';
import { expectFeatureWaits, expectFeatureWorks, waitForSwitch } from './new-feature.ts';
import { expectSearchWaits, expectSearchWorks } from './new-search.ts';
import type { Operation } from './operation.ts';

/** Replaces the nodes of the previous release in turn. Faults come while releases are mixed. */
export const upgrade: Operation = {
  flags: ['--enable-debug-command=local'],

  prepare({ cluster, print }) {
    const { number, commit } = previousRelease();
    print(`The previous release is ${number}, commit ${commit}.`);
    const built = execFileSync(process.execPath, ['tools/check/build-revision.mjs', commit], {
      cwd: root,
      encoding: 'utf8',
      stdio: ['ignore', 'pipe', 'inherit'],
    });
    for (const node of cluster.nodes) node.program = built.trimEnd().split('\n').at(-1) as string;
  },

  async run(stage, rounds) {
    const { cluster, dice, nemesis, plan } = stage;
    const { nodes } = cluster;
    const verify = async () => {
      await rounds.all('verify');
      // Other workloads keep writing between the rounds.
      if (plan.workloads.join() === 'writes') await expectEqualDigests(stage);
    };
    await rounds.begin().then(verify);
    for (const [done, node] of dice.shuffled(nodes).entries()) {
      const isLast = done === nodes.length - 1;
      await rounds.round(async () => {
        await replace(stage, node);
        await (isLast ? waitForSwitch(node) : expectFeatureWaits(node));
        if (!isLast) await expectSearchWaits(node);
      });
      await verify();
      for (let i = 0; i < plan.rounds && !isLast; i++) await rounds.fault().then(verify);
    }
    await expectFeatureWorks(nodes);
    await expectSearchWorks(nodes);
    await rounds.round(() => nemesis.kill(...nodes)).then(verify);
    await expectFeatureWorks(nodes);
    await expectSearchWorks(nodes);
    if (nodes.length !== 3) return;
    await rounds.round(() => expectOnlyCopyIsAwaited(cluster, nemesis)).then(verify);
  },
};

/** Not every operator stops a node gently, so some are killed. */
async function replace({ nemesis }: Stage, node: KiwiProcess): Promise<void> {
  await (nemesis.dice.chance(0.5) ? nemesis.stop([node]) : nemesis.kill(node));
  await nemesis.while(0, 1000);
  node.program = serverProgram;
  await nemesis.heal();
  const { version } = await node.status();
  if (version !== release) throw new Error(`the replaced node runs ${version}`);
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
