import assert from 'node:assert/strict';
import { damagedMember } from '../../faults/members/lost-data.ts';
import { carryAway } from '../../faults/members/member-changes.ts';
import type { Machine } from '../../machines/machine.ts';
import type { SimulatedProcess } from '../../machines/simulated-process.ts';
import { AdminClient } from '../../operator/admin-client.ts';
import { unrecorded } from '../../operator/directories.ts';
import { Operator } from '../../operator/operator.ts';
import type { Stage } from '../../stage/stage.ts';
import { eventually, untilServing } from '../../stage/waiting.ts';
import {
  all,
  checkpoint,
  clientAt,
  cut,
  delay,
  expectReply,
  isolate,
  keyOf,
  reset,
  shortLog,
  withForwarder,
} from '../cast.ts';
import type { Scenario } from '../run-scenario.ts';

/** @param informed the machines that then start with the new addresses in their configuration */
async function move(stage: Stage, machines: readonly Machine[], informed = machines) {
  const operator = new Operator(stage);
  await Promise.all(machines.map((machine) => carryAway(stage, machine)));
  for (const machine of informed) operator.updateAddresses(machine);
  for (const machine of informed) machine.start();
  await operator.settle();
}

/**
 * A member whose configuration no longer names the others does not found a second cluster. It has
 * voted, but has no log that would name them.
 */
export const editedMembers: Scenario = {
  beforeStart({ cluster }) {
    const stop = cluster.onLog(({ event, fields, process }) => {
      if (event !== 'role' || fields['role'] !== 'leader') return;
      const hasVoted = (one: SimulatedProcess) => one.server?.components.raft.status.votedFor;
      cluster.processes.find((one) => one !== process && hasVoted(one))?.machine.kill();
      stop();
    });
  },
  async play(stage) {
    const machine = stage.cluster.machines.find(({ isUp }) => !isUp) as Machine;
    isolate(stage, { machine });
    machine.settings['cluster-members'] = `${machine.id}:${machine.address}`;
    machine.start();
    await stage.scheduler.sleep(4_000);
    const client = await clientAt(stage, machine.processes[0] as SimulatedProcess);
    const { outcome } = await client.send(['SET', 'key', 'value']);
    assert.equal(outcome.kind, 'refused', 'a single member of three takes a write');
  },
};

/** Machines that have all got new addresses find each other. */
export const allMachinesMove: Scenario = {
  shards: 2,
  async play(stage) {
    await move(stage, stage.cluster.machines);
  },
};

/** A change of the map reaches machines that could not reach each other for a while. */
export const removalAfterPartition: Scenario = {
  ...withForwarder,
  async play(stage, { forwarder }) {
    const heal = cut(stage, all, all);
    await stage.scheduler.sleep(15_000);
    heal();
    await untilServing(stage);
    await new Operator(stage).remove(forwarder.machine);
  },
};

/** A machine gets its shards although it pauses again and again. */
export const learnerPauses: Scenario = {
  shards: 2,
  async play(stage) {
    const operator = new Operator(stage);
    const machine = await operator.add();
    const hiccup = (): void => {
      for (const { loop } of machine.processes) {
        loop.pause();
        stage.scheduler.after(600, () => loop.resume());
      }
      stage.scheduler.after(1_800, hiccup);
    };
    hiccup();
    await operator.settle();
  },
};

/** A shard that leaves a machine and returns to it has a new member there. */
export const shardReturns: Scenario = {
  shards: 2,
  async play(stage) {
    const operator = new Operator(stage);
    const machine = await operator.add();
    await operator.settle();
    await operator.remove(machine);
  },
};

/** Adds a machine, and returns its first process that is a learner. */
async function addLearner(stage: Stage): Promise<SimulatedProcess> {
  const machine = await new Operator(stage).add();
  const isLearner = ({ server }: SimulatedProcess) =>
    server?.components.raft.membership.members.some(
      ({ id, role }) => id === String(machine.id) && role === 'learner',
    );
  const admin = new AdminClient(stage);
  // A further step of the rebalance would make it a voter.
  while (!machine.processes.some(isLearner)) {
    await admin.rebalance(machine.address);
    await stage.scheduler.sleep(1_000);
  }
  return machine.processes.find(isLearner) as SimulatedProcess;
}

/** A write that another member still holds does not follow one in the client's own process. */
export const shardArrivesBehindWrite: Scenario = {
  shards: 2,
  settings: { 'server-request-timeout-ms': 1_000 },
  async play(stage) {
    const learner = await addLearner(stage);
    const key = keyOf(learner.shard === 0 ? 0 : 1);
    const client = await clientAt(stage, learner);
    await expectReply(client, `SET ${key} first`, 'OK');
    // A leader accepts the write, but appends it only in the end.
    let held: (() => unknown)[] | null = [];
    for (const raft of stage.cluster.processes.flatMap(
      (one) => one.server?.components.raft ?? [],
    )) {
      const offer = raft.offer.bind(raft);
      raft.offer = (entries) => {
        if (held === null || !Buffer.concat(entries).includes('held')) return offer(entries);
        held.push(() => offer(entries));
        return 'accepted';
      };
    }
    assert.equal((await client.send(['SET', key, 'held'])).outcome.kind, 'unknown');
    const admin = new AdminClient(stage);
    while (learner.server?.components.redis.context.shards?.isServing !== true) {
      await admin.rebalance(learner.machine.address);
      await stage.scheduler.sleep(1_000);
    }
    await expectReply(client, `SET ${key} last`, 'OK');
    for (const append of held) append();
    held = null;
    await stage.scheduler.sleep(5_000);
    await expectReply(client, `GET ${key}`, 'last');
  },
};

/** A subscriber counts once while its process is still a learner. */
export const subscriberAtLearner: Scenario = {
  shards: 2,
  async play(stage) {
    const learner = await addLearner(stage);
    const leader = stage.cluster.leaderOf(learner.shard ?? 0) as SimulatedProcess;
    // Each shard counts the channels of its own slots.
    const channel = keyOf(learner.shard === 0 ? 0 : 1);
    await (await clientAt(stage, learner)).demand(['SUBSCRIBE', channel]);
    await stage.scheduler.sleep(500);
    await expectReply(await clientAt(stage, leader), `PUBSUB NUMSUB ${channel}`, [channel, 1]);
    assert.ok(
      learner.server?.components.redis.context.shards?.isServing === false,
      'the learner has become a voter too soon',
    );
  },
};

/** A member that is rebuilt from its peers takes writes although its last run had a later clock. */
export const rebuiltWithEarlierClock: Scenario = {
  async play(stage) {
    const writeEverywhere = async () => {
      for (const process of stage.cluster.processes) {
        await expectReply(await clientAt(stage, process), 'SET key value', 'OK');
      }
    };
    await writeEverywhere();
    for (const { clock } of stage.cluster.machines) clock.stepMs = -3_600_000;
    await damagedMember.inflict(stage);
    await stage.scheduler.sleep(10_000);
    await writeEverywhere();
  },
};

/** A member that has moved with the others keeps their new addresses after an older checkpoint. */
export const checkpointBeforeMove: Scenario = {
  settings: shortLog,
  async play(stage, { leader, follower, third }) {
    follower.machine.kill();
    await stage.scheduler.sleep(4_000);
    await (await clientAt(stage, leader)).demand(['SET', 'filler', 'x'.repeat(100_000)]);
    for (const member of [leader, third]) await checkpoint(member);
    let searches = 0;
    stage.cluster.onLog(({ event }) => (searches += Number(event === 'peer_found')));
    await move(stage, stage.cluster.machines);
    assert.equal(searches, 0, 'a member has to search for an address that its settings name');
    const term = stage.cluster.leaderOf(0)?.server?.components.raft.status.term ?? Infinity;
    assert.ok(term < 10, `the members need ${term} terms to agree on their addresses`);
  },
};

/** A new machine joins although its addition is lost with the leader that has sent it the log. */
export const additionIsLost: Scenario = {
  async play(stage, { leader, follower, third }) {
    const heals = [follower, third].map((member) => cut(stage, leader, member));
    stage.cluster.add({ 'cluster-join': leader.address }).start();
    await stage.scheduler.sleep(500);
    // By now the new machine has the entry of its addition, and the followers have not.
    leader.machine.kill();
    await stage.scheduler.sleep(4_000);
    for (const heal of heals) heal();
    leader.machine.start();
    await new Operator(stage).settle();
  },
};

/** A new machine joins through a name that also leads to itself and to a machine that is gone. */
export const joinByName: Scenario = {
  async play(stage, { follower }) {
    const machine = stage.cluster.add({ 'cluster-join': 'unknown:7379,members:7379' });
    stage.network.records.set('members', [machine.host, '10.9.9.9', follower.machine.host]);
    machine.start();
    await stage.scheduler.sleep(4_000);
    const members = stage.cluster.leaderOf(0)?.server?.components.raft.membership.members;
    assert.equal(members?.length, 4, 'the new machine is no member after four seconds');
    await new Operator(stage).settle();
  },
};

/** A member that was cut off before the cluster had its id follows the move of the others late. */
export const nonMemberMoves: Scenario = {
  beforeStart(stage) {
    const stop = stage.cluster.onLog(({ event, process }) => {
      if (event !== 'log_features_enabled' || process === stage.cluster.leaderOf(0)) return;
      isolate(stage, process);
      stop();
    });
  },
  async play(stage, { leader, follower, third }) {
    const isNonMember = follower.server?.components.coordinator.stateMachine.cluster.id === '';
    const [stranger, other] = isNonMember ? [follower, third] : [third, follower];
    const operator = new Operator(stage);
    // With seeds instead of members in its configuration, each keeps the first addresses.
    for (const machine of stage.cluster.machines) {
      delete machine.settings['cluster-members'];
      operator.updateAddresses(machine);
    }
    stage.scheduler.after(30_000, () => {
      operator.updateAddresses(stranger.machine);
      stranger.machine.start();
    });
    await move(stage, stage.cluster.machines, [leader.machine, other.machine]);
  },
};

/** A machine moves and is then elected. All members learn its new address. */
export const movedMemberLeads: Scenario = {
  async play(stage, { leader, follower, third }) {
    // The follower misses a write, so it cannot win while the third member is away.
    follower.machine.kill();
    await expectReply(await clientAt(stage, leader), 'SET key value', 'OK');
    third.machine.kill();
    stage.scheduler.after(10_000, () => third.machine.start());
    await move(stage, [leader.machine], [leader.machine, follower.machine]);
  },
};

/** A machine that loses its disk finds the others, although it is configured with old addresses. */
export const emptiedAfterMoves: Scenario = {
  async play(stage, { leader, follower, third }) {
    for (const { machine } of [follower, third]) await move(stage, [machine]);
    await stage.scheduler.sleep(5_000);
    leader.machine.losePower();
    leader.machine.disk.wipe();
    leader.machine.start();
    await eventually(stage, () => unrecorded(stage, stage.cluster.machines));
  },
};

/** A member that was down while the others moved catches up despite their old addresses. */
export const downDuringMove: Scenario = {
  async play(stage, { leader, follower, third }) {
    third.machine.kill();
    stage.scheduler.after(30_000, () => third.machine.start());
    await move(stage, [leader.machine, follower.machine]);
  },
};

/** A machine is added although the disk of the leader refuses the first attempt. */
export const diskFailsDuringJoin: Scenario = {
  async play(stage, { leader }) {
    const machine = stage.cluster.add({ 'cluster-join': '' });
    machine.start();
    await stage.scheduler.sleep(500);
    // A write fails while the leader asks the new machine who it is.
    stage.scheduler.after(500, delay(stage, leader, { machine }, 200));
    stage.scheduler.after(
      500,
      leader.machine.disk.intercept(({ kind }) => kind === 'write'),
    );
    const client = await clientAt(stage, leader);
    stage.scheduler.after(50, () => void client.send(['SET', 'key', 'value']));
    const { address } = machine;
    const change = { type: 'addMember', nodeId: null, address, promote: true } as const;
    const { kind, text } = await new AdminClient(stage).change(leader.address, change);
    assert.equal(kind, 'done', `the addition fails: ${text}`);
  },
};

/** A restarted leader gets the acknowledgement of an entry that it has sent, but never stored. */
export const lateAcknowledgement: Scenario = {
  async play(stage, { leader, follower, third }) {
    // The follower relays between the other two, so the acknowledgement outlives the connection.
    cut(stage, third, leader);
    reset(stage, third, leader);
    await stage.scheduler.sleep(3_000);
    const client = await clientAt(stage, leader);
    delay(stage, third, follower, 1_000);
    leader.machine.disk.stall(50);
    // It begins no new term meanwhile.
    follower.machine.disk.stall(2_000);
    // The second entry waits in memory while the first is being written.
    for (const value of ['first', 'second']) {
      void client.send(['SET', 'key', value]);
      await stage.scheduler.sleep(20);
    }
    leader.machine.kill();
    leader.machine.start();
    await stage.scheduler.sleep(2_000);
  },
};
