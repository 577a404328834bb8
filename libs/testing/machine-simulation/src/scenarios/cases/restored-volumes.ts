import assert from 'node:assert/strict';
import type { Machine } from '../../machines/machine.ts';
import { runDoctor } from '../../operator/doctor.ts';
import { failOver } from '../../sites/failover.ts';
import type { Stage } from '../../stage/stage.ts';
import { eventually } from '../../stage/waiting.ts';
import { swapVolumes, untilCounted } from '../../volumes/accidents.ts';
import { alarmsOfAccidents, checkRecovery } from '../../volumes/check-recovery.ts';
import { keysAt, Volumes } from '../../volumes/volumes.ts';
import { checkpoint, clientAt, shortLog } from '../cast.ts';
import type { Scenario } from '../run-scenario.ts';

const impatient = { 'server-request-timeout-ms': 1_000 };

function begin(stage: Stage): Volumes {
  for (const alarm of alarmsOfAccidents) stage.expectedAlarms.add(alarm);
  return new Volumes(stage);
}

/** The next leader has a new term, and records what each directory holds. */
async function restartAll(stage: Stage): Promise<void> {
  for (const machine of stage.cluster.machines) machine.kill();
  for (const machine of stage.cluster.machines) machine.start();
  await untilCounted(stage);
}

/** Stops all machines after further writes, and gives these their snapshots from before. */
async function rollBack(stage: Stage, volumes: Volumes, machines: readonly Machine[]) {
  await volumes.write(machines[0] as Machine);
  const snapshots = new Map(machines.map((one) => [one, volumes.snapshot(one)]));
  await restartAll(stage);
  await volumes.write(machines[0] as Machine);
  for (const machine of stage.cluster.machines) machine.losePower();
  for (const [machine, snapshot] of snapshots) volumes.replace(machine, snapshot);
}

async function expectNoLeader(stage: Stage): Promise<void> {
  await stage.scheduler.sleep(5_000);
  assert.equal(stage.cluster.leaderOf(0)?.name, undefined, 'old copies have elected a leader');
}

const codesAt = (stage: Stage, machine: Machine) =>
  runDoctor(stage, machine).map(({ code }) => code);

/** The member with the newest snapshot would campaign last. */
export const snapshotsStartTogether: Scenario = {
  settings: impatient,
  async play(stage, { leader, follower, third }) {
    const volumes = begin(stage);
    await rollBack(stage, volumes, [leader.machine, follower.machine]);
    third.machine.settings['cluster-election-timeout-max-ms'] = 60_000;
    for (const machine of stage.cluster.machines) machine.start();
    await expectNoLeader(stage);
    delete third.machine.settings['cluster-election-timeout-max-ms'];
    third.machine.kill();
    third.machine.start();
    await checkRecovery(stage, volumes);
  },
};

/** All voters are old copies, and only a standby, which never campaigns, knows better. */
export const standbyKnowsBetter: Scenario = {
  settings: impatient,
  async play(stage, { leader }) {
    const volumes = begin(stage);
    const voters = stage.cluster.machines;
    stage.cluster.add({ 'cluster-join': leader.machine.address, standby: true }).start();
    await stage.scheduler.sleep(2_000);
    await rollBack(stage, volumes, voters);
    for (const machine of stage.cluster.machines) machine.start();
    await expectNoLeader(stage);
    await checkRecovery(stage, volumes);
  },
};

/** All voters lack only the last writes, so no record shows that they are old copies. */
export const standbyHasTheLastWrites = standbyIsAhead({ isOneVoterEmpty: false });

/** The others also miss the vote of the empty one, but that is not why they cannot lead. */
export const standbyBesideAnEmptyVoter = standbyIsAhead({ isOneVoterEmpty: true });

function standbyIsAhead({ isOneVoterEmpty }: { isOneVoterEmpty: boolean }): Scenario {
  const play: Scenario['play'] = async (stage, { leader }) => {
    const volumes = begin(stage);
    const voters = stage.cluster.machines;
    stage.cluster.add({ 'cluster-join': leader.machine.address, standby: true }).start();
    await stage.scheduler.sleep(2_000);
    const snapshots = new Map(voters.map((one) => [one, volumes.snapshot(one)]));
    await volumes.write(leader.machine);
    await stage.scheduler.sleep(500);
    for (const [machine, snapshot] of snapshots) volumes.replace(machine, snapshot);
    if (isOneVoterEmpty) volumes.replace(leader.machine, null);
    for (const machine of voters) machine.start();
    await expectNoLeader(stage);
    await checkRecovery(stage, volumes);
  };
  return { settings: impatient, play };
}

/** No record shows that the copies are old, because they lack only the last writes. */
export const copiesLackTheLastWrites: Scenario = {
  settings: impatient,
  async play(stage, { leader, follower, third }) {
    const volumes = begin(stage);
    const copies = [leader.machine, follower.machine];
    const snapshots = new Map(copies.map((one) => [one, volumes.snapshot(one)]));
    await volumes.write(leader.machine);
    for (const machine of stage.cluster.machines) machine.losePower();
    for (const [machine, snapshot] of snapshots) volumes.replace(machine, snapshot);
    third.machine.settings['cluster-election-timeout-max-ms'] = 10_000;
    for (const machine of stage.cluster.machines) machine.start();
    await untilCounted(stage);
    assert.deepEqual(await keysAt(stage, leader.machine), volumes.surviving.sort());
  },
};

/** The copies repeat the term of the intact member, and compact their log before it returns. */
export const intactMemberStartsLast: Scenario = {
  settings: { ...impatient, ...shortLog },
  async play(stage, { leader, follower, third }) {
    const volumes = begin(stage);
    const copies = [leader.machine, follower.machine];
    await rollBack(stage, volumes, copies);
    for (const machine of copies) machine.start();
    await stage.scheduler.sleep(4_000);
    for (let round = 0; round < 3; round++) await volumes.write(leader.machine);
    for (const process of stage.cluster.processes) await checkpoint(process);
    third.machine.start();
    await stage.scheduler.sleep(3_000);
    for (const machine of stage.cluster.machines) {
      const found = codesAt(stage, machine);
      assert(found.includes('two_histories'), `the doctor finds only ${found.join()}`);
    }
    if (!stage.cluster.hasShards) {
      const { outcome } = await (await clientAt(stage, third)).send(['GET', 'key4']);
      assert.match(JSON.stringify(outcome), /has diverged/, 'its clients are not told why');
    }
    await checkRecovery(stage, volumes);
  },
};

export const intactShardsStartLast: Scenario = { ...intactMemberStartsLast, shards: 2 };

/** Two followers return as old copies while their leader runs. */
export const oldCopiesBesideTheLeader: Scenario = {
  settings: impatient,
  async play(stage, { leader, follower, third }) {
    const volumes = begin(stage);
    const copies = [follower.machine, third.machine];
    const snapshots = new Map(copies.map((one) => [one, volumes.snapshot(one)]));
    await volumes.write(leader.machine);
    for (const [machine, snapshot] of snapshots) volumes.replace(machine, snapshot);
    for (const machine of copies) machine.start();
    await stage.scheduler.sleep(5_000);
    assert(codesAt(stage, leader.machine).includes('quorum_lost'), 'the doctor names no way out');
    await checkRecovery(stage, volumes);
  },
};

/** Each member is rebuilt on its root disk, and then all get their volumes back. */
export const rebootsWithoutMounts: Scenario = {
  settings: impatient,
  async play(stage) {
    const volumes = begin(stage);
    for (const machine of stage.cluster.machines) {
      volumes.unmounted.set(machine, volumes.replace(machine, null));
      machine.start();
      await untilCounted(stage);
    }
    await volumes.write(stage.cluster.machines[0] as Machine);
    for (const machine of stage.cluster.machines) machine.losePower();
    for (const [machine, volume] of volumes.unmounted)
      volumes.beneathMount.set(machine, volumes.replace(machine, volume));
    volumes.unmounted.clear();
    for (const machine of stage.cluster.machines) machine.start();
    await checkRecovery(stage, volumes);
  },
};

export const shardsRebootWithoutMounts: Scenario = { ...rebootsWithoutMounts, shards: 2 };

/** The leader dies during the full sync of a member without its volume, which then returns. */
export const volumeReturnsDuringFullSync: Scenario = {
  settings: { ...shortLog, 'checkpoint-send-bytes-per-second': '64kb' },
  async play(stage, { leader, follower }) {
    const writer = await clientAt(stage, leader);
    for (let n = 0; n < 40; n++) {
      const value = Array.from({ length: 5_000 }, () => stage.random.below(2 ** 30)).join();
      await writer.demand(['SET', `large${n}`, value]);
    }
    for (const process of stage.cluster.processes) await checkpoint(process);
    const volumes = new Volumes(stage);
    const volume = volumes.replace(follower.machine, null);
    follower.machine.start();
    await stage.scheduler.sleep(4_000);
    leader.machine.kill();
    volumes.replace(follower.machine, volume);
    follower.machine.start();
    await stage.scheduler.sleep(500);
    await eventually(stage, () => (stage.cluster.leaderOf(0) ? null : 'the two elect no leader'));
    assert.equal((await keysAt(stage, follower.machine))?.length, 40);
  },
};

export const volumeOfShardsReturns: Scenario = { ...volumeReturnsDuringFullSync, shards: 2 };

export const volumesAreSwapped: Scenario = {
  async play(stage, { leader }) {
    const volumes = begin(stage);
    await volumes.write(leader.machine);
    await swapVolumes(stage, volumes);
    await checkRecovery(stage, volumes);
  },
};

/** The directory of a machine whose shards wait to be rebuilt is no source for a recovery. */
export const emptyShardsAreNotRestored: Scenario = {
  shards: 2,
  settings: impatient,
  async play(stage, { leader, follower, third }) {
    const volumes = begin(stage);
    await rollBack(stage, volumes, [leader.machine, follower.machine]);
    for (const machine of stage.cluster.machines) machine.start();
    await expectNoLeader(stage);
    for (const machine of stage.cluster.machines) machine.kill();
    const recovery = failOver(stage, [follower.machine], { supersede: false });
    await assert.rejects(recovery, /has received no data yet/);
    const recovered = await failOver(stage, [follower.machine, third.machine], {
      supersede: false,
    });
    const keys = await keysAt(recovered, recovered.cluster.machines[0] as Machine);
    assert.deepEqual(keys, volumes.surviving.sort());
  },
};
