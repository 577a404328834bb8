import assert from 'node:assert/strict';
import type { NodeStatus } from '@kiwi/admin-api';
import type { Machine } from '../../machines/machine.ts';
import type { SimulatedProcess } from '../../machines/simulated-process.ts';
import { unrecorded } from '../../operator/directories.ts';
import { runDoctor } from '../../operator/doctor.ts';
import { Operator } from '../../operator/operator.ts';
import { Resharder } from '../../operator/resharding.ts';
import type { Stage } from '../../stage/stage.ts';
import { eventually, untilServing } from '../../stage/waiting.ts';
import { checkpoint, clientAt, cut, expectReply, isolate, keyOf } from '../cast.ts';
import type { Scenario } from '../run-scenario.ts';

type At = Pick<SimulatedProcess, 'machine'>;

/** A refusal takes this long. */
const impatient = { 'server-request-timeout-ms': 2_000 };
const firstOf = ({ machine }: At) =>
  machine.processes.find(({ shard }) => shard === 0) as SimulatedProcess;
const statusOf = (at: At): NodeStatus | undefined => firstOf(at)?.server?.status;

function empty(...machines: Machine[]): void {
  for (const machine of machines) machine.losePower();
  for (const machine of machines) machine.disk.wipe();
  for (const machine of machines) machine.start();
}

async function ask(stage: Stage, at: At, command: string, expected: unknown): Promise<void> {
  await expectReply(await clientAt(stage, firstOf(at)), command, expected);
}

async function expectRefusal(stage: Stage, at: At, key = 'key'): Promise<void> {
  const { outcome } = await (await clientAt(stage, firstOf(at))).send(['GET', key]);
  assert.equal(outcome.kind, 'refused', `${at.machine.name} serves without the data`);
}

/** Waits until all machines count again, and reads the key through each. */
async function expectHealed(stage: Stage, key = 'key'): Promise<void> {
  await eventually(stage, () => unrecorded(stage, stage.cluster.machines));
  await untilServing(stage);
  for (const machine of stage.cluster.machines) await ask(stage, { machine }, `GET ${key}`, 'v');
}

/** What `kiwi doctor` finds when it asks this machine first. */
function findingsAt(stage: Stage, at: At): Record<string, string> {
  const findings = runDoctor(stage, at.machine);
  return Object.fromEntries(findings.map((one) => [one.code, Object.values(one).join(' ')]));
}

/** A member that has missed a write and one that has lost it wait for the third. */
export const onlyCopyIsDown: Scenario = {
  settings: impatient,
  async play(stage, { leader, follower, third }) {
    third.machine.kill();
    await ask(stage, leader, 'SET key v', 'OK');
    leader.machine.kill();
    empty(follower.machine);
    third.machine.start();
    await stage.scheduler.sleep(5_000);
    await expectRefusal(stage, third);
    const advice = new RegExp(`Start member ${leader.machine.id}`);
    assert.match(findingsAt(stage, third)['no_majority'] ?? '', advice);
    leader.machine.start();
    await expectHealed(stage);
  },
};

/** Two empty founders wait for a third that is cut off. */
export const twoFoundersAreEmpty: Scenario = {
  settings: impatient,
  async play(stage, { leader, follower, third }) {
    await ask(stage, leader, 'SET key v', 'OK');
    const heal = isolate(stage, leader);
    empty(follower.machine, third.machine);
    await stage.scheduler.sleep(4_000);
    await expectRefusal(stage, follower);
    assert.match(statusOf(follower)?.waiting ?? '', new RegExp(`waits for ${leader.machine.id}`));
    heal();
    await stage.scheduler.sleep(4_000);
    await expectRefusal(stage, follower);
    const best = new RegExp(`Member ${leader.machine.id} .* has the most data`);
    assert.match(findingsAt(stage, follower)['quorum_lost'] ?? '', best);
  },
};

/** Two empty founders that have met the third say that data are missing, and not a founder. */
export const emptyFoundersMeetTheThird: Scenario = {
  settings: impatient,
  async play(stage, { leader, follower, third }) {
    await ask(stage, leader, 'SET key v', 'OK');
    // Each has asked the survivor by then, but Raft never hears from that.
    stage.cluster.onLog(({ event, process }) => {
      if (event !== 'memory_limits') return;
      cut(stage, leader, process);
      cut(stage, process, leader);
    });
    empty(follower.machine, third.machine);
    await stage.scheduler.sleep(4_000);
    await expectRefusal(stage, follower);
    assert.match(statusOf(follower)?.waiting ?? '', /only a quorum with the data can rebuild it/);
  },
};

/** A member keeps its data beside a cluster that its empty founders have begun, and both tell. */
export const secondCluster: Scenario = {
  async play(stage, { leader, follower, third }) {
    stage.expectedAlarms.add('other_cluster');
    await ask(stage, leader, 'SET key v', 'OK');
    await checkpoint(leader);
    for (const { machine } of [leader, follower, third]) machine.losePower();
    const mount = leader.machine.disk.snapshot();
    empty(leader.machine, follower.machine, third.machine);
    await untilServing(stage);
    await stage.scheduler.sleep(1_000);
    leader.machine.losePower();
    mount();
    leader.machine.start();
    await stage.scheduler.sleep(8_000);
    for (const at of [leader, follower]) assert(findingsAt(stage, at)['other_cluster']);
    assert.equal(firstOf(leader).server?.components.keyspace.databases[0]?.size, 1);
  },
};

/** The node from which a cluster has grown still lists only itself when it loses its disk. */
export const onlyFounderIsEmpty: Scenario = {
  machines: 1,
  async play(stage, { leader }) {
    const operator = new Operator(stage);
    await ask(stage, leader, 'SET key v', 'OK');
    while (stage.cluster.machines.length < 3) await operator.add();
    await operator.settle();
    assert(findingsAt(stage, leader)['bootstraps_alone']);
    leader.machine.kill();
    await stage.scheduler.sleep(8_000);
    empty(leader.machine);
    await expectHealed(stage);
  },
};

export const oldCopyReturns: Scenario = {
  async play(stage, { leader, follower }) {
    const rollBack = follower.machine.disk.snapshot();
    await ask(stage, leader, 'SET key v', 'OK');
    await stage.scheduler.sleep(500);
    follower.machine.losePower();
    rollBack();
    follower.machine.start();
    await eventually(stage, () => (statusOf(follower)?.rebuild?.reason === 'old_copy' ? null : ''));
    await expectHealed(stage);
  },
};

/** The settings of a machine name three shards, but its cluster began with two. */
export const reshardedMachineIsEmpty: Scenario = {
  shards: 2,
  async play(stage, { leader, follower }) {
    await ask(stage, leader, 'SET key v', 'OK');
    const resharder = new Resharder(stage);
    await resharder.setProcesses(3);
    await resharder.start(3);
    await resharder.untilMoved();
    empty(follower.machine);
    await expectHealed(stage);
  },
};

/** A shard has lost its only copy. It must stay unavailable, and not return without its keys. */
export const onlyReplicaIsEmpty: Scenario = {
  shards: 2,
  settings: { ...impatient, 'cluster-replicas': 1 },
  async play(stage, { leader }) {
    await ask(stage, leader, `SET ${keyOf(1)} v`, 'OK');
    const owner = stage.cluster.leaderOf(1) as SimulatedProcess;
    const heal = isolate(stage, owner);
    empty(owner.machine);
    await stage.scheduler.sleep(5_000);
    heal();
    await stage.scheduler.sleep(5_000);
    const member = owner.machine.processes.find(({ shard }) => shard === 1)?.server?.status;
    assert.equal(member?.lastIndex, 0, 'the shard has begun again without its keys');
    assert.match(member?.waiting ?? '', /its data directory is empty/);
  },
};

/** Changes the value in the memory of one member, and resolves when it has noticed that. */
async function corrupt(stage: Stage, at: At): Promise<void> {
  stage.expectedAlarms.add('member_differs');
  await stage.scheduler.sleep(200);
  firstOf(at).server?.components.keyspace.databases[0]?.put(keyOf(0), 'wrong');
  await eventually(stage, () => (statusOf(at)?.rebuild?.reason === 'differs' ? null : 'it serves'));
}

const quickDigests = { 'cluster-digest-interval-ms': 200 };

/** A leader that differs is rebuilt once. The second time, it only stops serving. */
export const memberDiffersTwice: Scenario = {
  settings: quickDigests,
  async play(stage, { leader }) {
    await ask(stage, leader, `SET ${keyOf(0)} v`, 'OK');
    await corrupt(stage, leader);
    await expectHealed(stage, keyOf(0));
    await corrupt(stage, leader);
    for (let restarts = 0; restarts < 2; restarts++) {
      await stage.scheduler.sleep(2_000);
      await expectRefusal(stage, leader, keyOf(0));
      assert.match(findingsAt(stage, leader)['rebuild_postponed'] ?? '', /within the last day/);
      leader.machine.kill();
      leader.machine.start();
    }
  },
};

/** With shards, the machine of a member that differs forwards its commands meanwhile. */
export const shardMemberDiffers: Scenario = {
  shards: 2,
  settings: quickDigests,
  async play(stage, { leader, follower }) {
    await ask(stage, leader, `SET ${keyOf(0)} v`, 'OK');
    await corrupt(stage, follower);
    await expectHealed(stage, keyOf(0));
    await corrupt(stage, follower);
    await stage.scheduler.sleep(500);
    await ask(stage, follower, `GET ${keyOf(0)}`, 'v');
  },
};

/** Of five members, two differ. They are rebuilt one after the other. */
export const twoMembersDiffer: Scenario = {
  machines: 5,
  settings: quickDigests,
  async play(stage, { leader, follower, third }) {
    await ask(stage, leader, `SET ${keyOf(0)} v`, 'OK');
    let fewest = 5;
    leader.server?.components.raft.on('membership', ({ membership: { members } }) => {
      fewest = Math.min(fewest, members.filter(({ role }) => role === 'voter').length);
    });
    await Promise.all([corrupt(stage, follower), corrupt(stage, third)]);
    await expectHealed(stage, keyOf(0));
    assert.equal(fewest, 4, 'both members have given up their votes at once');
  },
};
