import { plainReply } from '@kiwi/resp-protocol/testing';
import type { ReshardChange, ReshardProgress } from '@kiwi/sharding';
import { waitUntil, withClient } from '@kiwi/test-cluster';
import type { KiwiProcess } from '@kiwi/test-cluster';
import { operate } from '../../shards/machines.ts';
import type { Rounds } from '../rounds/rounds.ts';
import { pinnedDatabase, report } from '../stage/stage.ts';
import type { Stage } from '../stage/stage.ts';
import type { Operation } from './operation.ts';

/** Changes the number of shards to each of `--shards` in turn. */
export const reshard: Operation = {
  standalone: true,
  defaults: { shards: [1, 2], rounds: 3 },
  objection: ({ shards }) =>
    (shards.length < 2 || shards.some((count, i) => count === shards[i - 1])) &&
    'needs numbers of shards that change, such as --shards=1,4,3',

  prepare: (stage) => runProcesses(stage, () => stage.plan.shards[0] as number),

  async run(stage, rounds) {
    const { cluster, nemesis, plan } = stage;
    const [first = 1, ...targets] = plan.shards;
    await inPages(stage, (keys) => ['MSET', ...keys.flatMap((key) => [key, valueOf(key)])]);
    if (first === 1) await operate(cluster.node(0), 'pin', String(pinnedDatabase));
    if (first < Math.max(...targets)) {
      await rounds.startUnpinned();
      for (const [i, node] of cluster.nodes.entries()) {
        runProcesses(stage, (one) => (cluster.nodes.indexOf(one) <= i ? one.ports.length : first));
        await rounds.round(() => nemesis.stop([node]).then(() => nemesis.while(0, plan.downMs)));
      }
    }
    await rounds.begin();
    for (const shards of targets) await change(stage, rounds, shards);
  },

  async finish(stage) {
    const { cluster, nemesis, plan } = stage;
    if (plan.shards.at(-1) === 1) {
      for (const node of cluster.nodes) await nemesis.stop([node]);
      runProcesses(stage, () => 1);
      await nemesis.heal();
    }
    const pages = await inPages(stage, (keys) => ['MGET', ...keys]);
    const wrong = pages.flatMap(({ keys, reply }) =>
      keys.filter((key, i) => (reply as unknown[])[i] !== valueOf(key)),
    );
    report(stage, 'resting keys', { all: plan.keys }, { wrong: wrong.length });
  },
};

/** Sets how many processes each machine has from its next start on. */
function runProcesses({ nemesis, plan }: Stage, countOf: (node: KiwiProcess) => number): void {
  nemesis.launchOf = (node) => [[`--shards=${countOf(node)}`]];
  nemesis.ready = async (node) => {
    for (const port of node.ports.slice(0, countOf(node))) {
      const isReady = async () =>
        (await fetch(`http://127.0.0.1:${port}/readyz`, { method: 'HEAD' })).ok;
      await waitUntil(`port ${port} is ready`, isReady, 1000 * plan.readySeconds);
    }
  };
}

/** The command may die with its node, so the cluster must end the change by itself. */
async function change({ cluster, dice, plan, print }: Stage, rounds: Rounds, to: number) {
  const until = (what: string, holds: (change: ReshardChange) => boolean) => {
    let last: ReshardChange | null = null;
    const check = async () => {
      const response = await fetch(`http://127.0.0.1:${cluster.node(0).port}/cluster/reshard`);
      last = ((await response.json()) as ReshardProgress).change;
      return last?.to === to && holds(last) && last;
    };
    return waitUntil(() => `${what}: ${JSON.stringify(last)}`, check, 3000 * plan.readySeconds);
  };
  const isMoving = async () => {
    const { phase, moved, left } = await until('the change is known', () => true);
    print(`to ${to} shards: ${phase}, ${moved.slots} slots moved, ${left.slots} left`);
    return left.slots > 0;
  };
  const command = operate(cluster.node(0), 'reshard', String(to), '--allow-pause');
  await Promise.race([until('the change has begun', () => true), command]);
  for (let round = 0; round < plan.rounds; round++) {
    // Each fault comes at a random point of its part of the change. Of several kinds, the first
    // of each comes at once, because slots keep moving while the cluster recovers.
    // So does a single fault, which a short change would otherwise leave behind.
    const isEarly = plan.rounds === 1 || (plan.faults.length > 1 && round < plan.faults.length);
    const share = isEarly ? 0 : ((round + dice.next()) / plan.rounds) * 0.8;
    await until(
      'slots move',
      (one) => one.moved.slots > share * (one.moved.slots + one.left.slots),
    );
    await rounds.fault({ counts: isMoving });
  }
  const { from, moved } = await until('the change is done', ({ phase }) => phase === 'done');
  print(`${from} to ${to} shards: ${moved.slots} slots and ${moved.keys} keys have moved`);
  await rounds.all('verify');
  await rounds.all('working');
}

const valueOf = (key: string): string => key.padEnd(100, '.');

/**
 * Sends one command for each page of the resting keys, which make a change last long enough for
 * its faults. The keys of a page share their slot.
 */
function inPages({ cluster, plan }: Stage, commandOf: (keys: string[]) => string[]) {
  const pageSize = 10;
  const pages = Array.from({ length: plan.keys / pageSize }, (_, page) =>
    Array.from({ length: pageSize }, (__, i) => `rest:{${page}}:${i}`),
  );
  return withClient(cluster.node(0), async (client) => {
    const replies = (await client.pipeline(pages.map(commandOf))).map(plainReply);
    return pages.map((keys, i) => ({ keys, reply: replies[i] }));
  });
}
