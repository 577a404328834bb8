import assert from 'node:assert/strict';
import type { SimulatedClient } from '../../clients/simulated-client.ts';
import type { Machine } from '../../machines/machine.ts';
import { copyMissingOn } from '../../operator/membership.ts';
import { Operator } from '../../operator/operator.ts';
import type { Stage } from '../../stage/stage.ts';
import { eventually, untilServing } from '../../stage/waiting.ts';
import { castOf, clientAt, expectReply, keyOf } from '../cast.ts';
import { reshard, setProcesses } from '../resharding-cast.ts';
import type { Scenario } from '../run-scenario.ts';

const alone = { shards: 2, machines: 1 };

function join({ cluster }: Stage, count: number): Machine[] {
  const machines = Array.from({ length: count }, () => cluster.add());
  for (const machine of machines) machine.start();
  return machines;
}

const membersOf = ({ cluster }: Stage, shard: number) =>
  cluster.leaderOf(shard)?.server?.components.raft.membership.members ?? [];

/** Two machines join at once. When they are ready, the first one can be lost. */
export const oneGrowsToThree: Scenario = {
  ...alone,
  async play(stage, { leader }) {
    const write = async (client: SimulatedClient, count: number) => {
      for (const shard of [0, 1] as const) await expectReply(client, `INCR ${keyOf(shard)}`, count);
    };
    await write(await clientAt(stage, leader), 1);
    const joiners = join(stage, 2);
    await untilServing(stage);
    for (const machine of joiners) assert.equal(copyMissingOn(stage, machine), null);
    leader.machine.losePower();
    await write(await clientAt(stage, (await castOf(stage)).leader), 2);
  },
};

/** A machine dies during its copy, and the leader restarts. Other machines take the copies. */
export const joinerDies: Scenario = {
  ...alone,
  async play(stage, { leader }) {
    const [victim] = join(stage, 1) as [Machine];
    while (membersOf(stage, 0).length < 2) await stage.scheduler.sleep(1);
    victim.kill();
    const others = join(stage, 2);
    leader.machine.kill();
    leader.machine.start();
    for (const machine of others) await new Operator(stage).untilCopiedTo(machine);
    victim.start();
    await untilServing(stage);
  },
};

/** Three machines join while the operator reshards and rebalances. No shard gets a fourth voter. */
export const growthDuringChanges: Scenario = {
  ...alone,
  async play(stage) {
    await setProcesses(stage, 3);
    const resharded = reshard(stage, 3);
    join(stage, 3);
    await Promise.all([resharded, new Operator(stage).settle()]);
    const counts = () => [0, 1, 2].map((shard) => membersOf(stage, shard).length).join();
    await eventually(stage, () => (counts() === '3,3,3' ? null : `the members are ${counts()}`));
  },
};
