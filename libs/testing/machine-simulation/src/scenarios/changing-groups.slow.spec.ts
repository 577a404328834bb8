import { expect, it } from '@jest/globals';
import { storedMemberIds } from '@kiwi/data-directory';
import { machinesOf, votersOf } from '@kiwi/sharding';
import { withClient } from '../clients/simulated-client.ts';
import { carryAway } from '../faults/members/member-changes.ts';
import type { Machine } from '../machines/machine.ts';
import type { SimulatedProcess } from '../machines/simulated-process.ts';
import { unsettled } from '../operator/membership.ts';
import { Operator } from '../operator/operator.ts';
import type { Stage } from '../stage/stage.ts';
import { eventually, untilServing } from '../stage/waiting.ts';
import { clientAt, expectReply } from './cast.ts';
import { reshard, setProcesses } from './resharding-cast.ts';
import { runScenario } from './run-scenario.ts';

function processOf({ processes }: Machine, shard: number): SimulatedProcess {
  return processes.find((one) => one.shard === shard) as SimulatedProcess;
}

function nodeOf(process: SimulatedProcess | null) {
  const node = process?.server?.components.shard;
  if (node == null) throw new Error('the process runs no shard');
  return node;
}

const leadingNode = ({ cluster }: Stage) => nodeOf(cluster.leaderOf(0));

async function restart(stage: Stage, machine: Machine, shards: number): Promise<void> {
  await machine.stop();
  machine.settings['cluster-shards'] = shards;
  machine.start();
  await untilServing(stage);
  await stage.scheduler.sleep(1_000);
}

/** Increments a counter through every port, and expects no gap. */
function counterOn(stage: Stage): () => Promise<void> {
  let count = 0;
  return async () => {
    for (const { addresses } of stage.cluster.machines.filter(({ isUp }) => isUp)) {
      for (const address of addresses)
        await withClient(stage, 'counter', { address }, (one) =>
          expectReply(one, 'INCR a', ++count),
        );
    }
  };
}

/** Waits until a process has the directory of just this member. */
async function untilStored(stage: Stage, machine: Machine, shard: number, ids: number[]) {
  const { dataDirectory } = machine.configuration;
  const disk = machine.disk.attach((machine.processes[0] as SimulatedProcess).loop);
  for (let i = 0; i < 100; i++) {
    if ((await storedMemberIds(dataDirectory, shard, disk)).join() === ids.join()) return;
    await stage.scheduler.sleep(100);
  }
  expect(await storedMemberIds(dataDirectory, shard, disk)).toEqual(ids);
}

it('a cluster without shards serves through its rolling restart, and then knows all machines', () =>
  runScenario({}, async (stage) => {
    const count = counterOn(stage);
    const joiner = stage.cluster.add();
    joiner.start();
    await stage.scheduler.sleep(3_000);
    await count();
    for (const machine of stage.cluster.machines.toReversed()) {
      await restart(stage, machine, 2);
      await count();
      if (machine !== joiner) continue;
      expect(await nodeOf(processOf(joiner, 1)).groups.obstacles(2)).toEqual(
        [1, 2, 3].map((id) => `node ${id} runs without shards; restart it with cluster.shards = 2`),
      );
    }
    const { map, groups } = leadingNode(stage);
    expect(map.foundingCount).toBe(1);
    expect(map.shards.map(votersOf)).toEqual([[1, 2, 3, 4]]);
    expect(machinesOf(map).map(({ processes }) => processes)).toEqual([2, 2, 2, 2]);
    expect(await groups.obstacles(2)).toEqual([]);
    await new Operator(stage).remove(joiner);
    stage.cluster.retire(joiner);
    for (const machine of stage.cluster.machines) await restart(stage, machine, 1);
    await count();
  }));

it('a learner that restarts with shards before the voters goes on serving', () =>
  runScenario({}, async (stage) => {
    const learner = stage.cluster.add({ 'cluster-join': '' });
    learner.start();
    const { raft } = stage.cluster.leaderOf(0)?.server?.components ?? {};
    // The leader first records the founders' directories.
    await stage.scheduler.sleep(1_000);
    await raft?.addLearner({ id: String(learner.id), address: learner.address });
    await stage.scheduler.sleep(2_000);
    const count = counterOn(stage);
    for (const machine of stage.cluster.machines.toReversed()) {
      await restart(stage, machine, 2);
      await count();
    }
  }));

it('a founder that starts empty after the setting has risen takes the shards of its cluster', () =>
  runScenario({ shards: 2 }, async (stage) => {
    const late = stage.cluster.machines[0] as Machine;
    await stage.scheduler.sleep(1_000);
    late.losePower();
    late.disk.wipe();
    late.settings['cluster-shards'] = 3;
    late.start();
    await stage.scheduler.sleep(5_000);
    expect(nodeOf(processOf(late, 0)).foundingShape).toEqual({ index: 0, count: 2 });
    expect(nodeOf(processOf(late, 0)).isServing).toBe(true);
  }));

it('a loss of power at any moment of an adoption loses nothing', () =>
  runScenario({ machines: 1 }, async (stage) => {
    const machine = stage.cluster.machines[0] as Machine;
    const count = counterOn(stage);
    await count();
    await machine.stop();
    machine.settings['cluster-shards'] = 2;
    machine.disk.delaySyncs(20);
    for (let ms = 100; ms < 700; ms += 15) {
      machine.start();
      await stage.scheduler.sleep(ms);
      machine.losePower();
    }
    machine.start();
    await untilServing(stage);
    await count();
  }));

it('running processes found and retire groups, and a machine that was down catches up', () =>
  runScenario({ shards: 2 }, async (stage) => {
    const count = counterOn(stage);
    for (const machine of stage.cluster.machines) {
      expect(await leadingNode(stage).groups.obstacles(3)).toContain(
        `machine ${machine.id} has cluster.shards = 2; restart it with cluster.shards = 3, which leaves 11110 MiB of memory for data`,
      );
      await restart(stage, machine, 3);
      await count();
    }
    const leader = stage.cluster.leaderOf(0) as SimulatedProcess;
    const late = stage.cluster.machines.find((one) => one !== leader.machine) as Machine;
    const client = await clientAt(stage, processOf(leader.machine, 2));
    const id = await client.demand(['CLIENT', 'ID']);
    await leadingNode(stage).groups.found(3);
    await untilStored(stage, late, 2, [1_000_000 + late.id]);

    late.kill();
    await stage.scheduler.sleep(3_000);
    await expect(leadingNode(stage).groups.retire(1)).rejects.toThrow('shard 1 is still needed');
    await leadingNode(stage).groups.retire(2);
    await untilStored(stage, leader.machine, 2, [2_000_000 + leader.machine.id]);
    // A new group waits for all its founders.
    await expect(leadingNode(stage).groups.found(3)).rejects.toThrow('it has no leader');
    late.start();
    await untilServing(stage);
    await leadingNode(stage).groups.found(3);
    await untilStored(stage, late, 2, [3_000_000 + late.id]);
    await eventually(stage, () => (nodeOf(processOf(late, 2)).isServing ? null : 'it lags'));
    expect(await client.demand(['CLIENT', 'ID'])).toBe(id);
    await count();

    stage.cluster.settings['cluster-shards'] = 3;
    const operator = new Operator(stage);
    const added = await operator.add();
    await operator.remove(leader.machine);
    stage.cluster.retire(leader.machine);
    await untilStored(stage, added, 2, [3_000_000 + added.id]);

    await leadingNode(stage).groups.retire(2);
    await stage.scheduler.sleep(200);
    await restart(stage, late, 2);
    await untilStored(stage, late, 2, []);
    await count();
  }));

it('a machine with more processes joins a cluster, and takes over how that was founded', () =>
  runScenario({ shards: 2 }, async (stage) => {
    const joiner = stage.cluster.add();
    joiner.settings['cluster-shards'] = 3;
    joiner.start();
    await untilServing(stage);
    await counterOn(stage)();
    const { slots } = processOf(joiner, 1).server?.components.coordinator.stateMachine ?? {};
    expect(slots?.ownership.slots).toEqual([{ first: 8192, last: 16_383 }]);
    await restart(stage, joiner, 3);
    expect(nodeOf(processOf(joiner, 2)).count).toBe(2);
  }));

it('the members of a new group learn the addresses of machines that have moved before', () =>
  runScenario({}, async (stage) => {
    const { machines } = stage.cluster;
    await setProcesses(stage, 2);
    for (const machine of machines) {
      await carryAway(stage, machine);
      new Operator(stage).updateAddresses(machine);
      machine.start();
      await eventually(stage, () => unsettled(stage, machines));
    }
    await reshard(stage, 2);
    await eventually(stage, () => unsettled(stage, machines));
    await counterOn(stage)();
  }));
