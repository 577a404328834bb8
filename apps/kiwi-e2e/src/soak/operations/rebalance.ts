import { sleep, waitUntil } from '@kiwi/test-cluster';
import { layoutOf, operate, preparedMachine } from '../../shards/machines.ts';
import type { Rounds } from '../rounds/rounds.ts';
import { expectNone } from '../stage/stage.ts';
import type { Stage } from '../stage/stage.ts';
import type { Operation } from './operation.ts';

/** Adds machines and removes them again. Faults spare the machines 1 and 4. */
export const rebalance: Operation = {
  defaults: { shards: [4] },
  // New members get a checkpoint instead of the whole log.
  flags: ['--server-request-timeout-ms=25000', '--checkpoint-trailing-bytes=262144'],
  objection: ({ shards, faults, added, rollingRestarts }) =>
    ((shards[0] === 1 || added === 0) && 'needs several shards and an added machine') ||
    ((faults.includes('crash') || rollingRestarts > 0) &&
      'needs its machine to stay up, which the fault crash and rolling restarts prevent'),

  async prepare({ cluster, nemesis, plan }, flags) {
    for (let id = 4; id < 4 + plan.added; id++) {
      nemesis.machines.push(await preparedMachine(cluster, id, [...flags, '--cluster-join=']));
    }
    nemesis.spared.push(...nemesis.machines.filter((_, i) => i === 0 || i === 3));
  },

  async run(stage, rounds) {
    const { cluster, nemesis, print } = stage;
    const first = cluster.node(0);
    const added = nemesis.machines.slice(3);
    // A machine is not ready before it is added, or after it is removed.
    nemesis.ready = (machine) => waitUntil('the machine listens', () => machine.status());
    for (const machine of added) {
      nemesis.launch(machine);
      await nemesis.ready(machine);
      print(await operate(first, 'add', `127.0.0.1:${machine.port}`));
      await machine.ready();
    }
    await rounds.begin();
    await moveShards(stage, rounds);
    for (const machine of added) print(await operate(first, 'remove', `${nemesis.idOf(machine)}`));
    await moveShards(stage, rounds);
  },

  async finish({ nemesis }) {
    await nemesis.stop(nemesis.machines.slice(3));
    expectNone(
      nemesis.machines.flatMap(({ output }) => output.match(/^kiwi: .*|^\w*Error: .*/gm) ?? []),
    );
  },
};

/** Faults go on until the shards have moved. They come one at a time, so every quorum stays. */
async function moveShards({ cluster, print }: Stage, rounds: Rounds): Promise<void> {
  const first = cluster.node(0);
  const members = async () => (await layoutOf(first)).shards.flatMap((shard) => shard.members);
  const isHealthy = async () => (await members()).every(({ health }) => health === 'steady');
  const placement = async () => (await members()).map(({ machine }) => machine).join();
  const before = await placement();
  let isOver = false;
  const strike = async () => {
    // A fixed delay could outlast a quick rebalance.
    await waitUntil('a shard begins to move', async () => (await placement()) !== before);
    do {
      await rounds.fault({ counts: async () => !isOver });
      await waitUntil('all members are healthy', isHealthy);
      await sleep(1_500);
    } while (!isOver);
  };
  const rebalancing = operate(first, 'rebalance').finally(() => (isOver = true));
  const [output] = await Promise.all([rebalancing, strike()]);
  print(output + (await operate(first, 'members')));
}
