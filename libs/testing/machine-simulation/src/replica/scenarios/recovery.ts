import assert from 'node:assert/strict';
import { recoverCluster } from '@kiwi/replica';
import { move } from '../changes.ts';
import { backUp, recover, restore } from '../disasters.ts';
import type { ReplicaScenario } from '../service/service.ts';

/** The member has an older snapshot, and lacks the last write when the backup begins. */
export const backupOfLaggard: ReplicaScenario = {
  async exercise(service) {
    const [leader, laggard] = service.cast;
    await service.check();
    await backUp(service, laggard);
    service.scheduler.after(3000, service.isolate(laggard));
    await service.history.submit(leader.replica);
    await restore(service, await backUp(service, laggard));
    await service.check();
  },
};

export const lastSurvivor: ReplicaScenario = {
  async exercise(service) {
    const [, survivor] = service.cast;
    await survivor.stop();
    await assert.rejects(survivor.run(recoverCluster), { code: 'REPLICA_REFUSED' });
    survivor.start();
    await service.check();
    await recover(service, survivor);
    await service.check();
  },
};

export const allMove: ReplicaScenario = {
  async exercise(service) {
    await service.check();
    for (const isSwap of [false, true]) await move(service, service.members, isSwap);
    await service.check();
  },
};

/** A member starts on a snapshot of its disk from before a write that it has acknowledged. */
export const oldCopy: ReplicaScenario = {
  async exercise(service) {
    const [, member] = service.cast;
    await service.check();
    await service.scheduler.sleep(2000);
    const rollBack = member.disk.snapshot();
    await service.check();
    member.kill();
    rollBack();
    member.expected = /is an old copy, so it moves/;
    member.start();
    await service.settled();
    await service.check();
    assert.equal(member.complaints.length, 1, 'the old copy goes unnoticed');
  },
};

/** Two members return as old copies and elect a leader, before the third starts. */
export const secondHistory: ReplicaScenario = {
  async exercise(service) {
    const [first, second, intact] = service.cast;
    const { scheduler } = service;
    await scheduler.sleep(2000);
    const rollBacks = [first, second].map(({ disk }) => disk.snapshot());
    await service.history.submit(intact.replica);
    await scheduler.sleep(3000);
    for (const member of service.members) member.kill();
    for (const rollBack of rollBacks) rollBack();
    for (const member of service.members) member.expected = /has another history/;
    for (const member of [first, second]) member.start();
    await scheduler.sleep(6000);
    intact.start();
    await scheduler.sleep(6000);
    assert.match(intact.complaints.at(-1) ?? '', /this directory is unchanged/);
    for (const { name, isReady, complaints } of [first, second])
      assert(isReady && complaints.length === 1, `${name} does not serve, or has not warned`);
  },
};

/** The leader dies while a member without its volume catches up, and then the volume returns. */
export const volumeReturns: ReplicaScenario = {
  async exercise(service) {
    const [leader, member] = service.cast;
    const { scheduler } = service;
    await service.check();
    await scheduler.sleep(3000);
    member.kill();
    const mount = member.disk.snapshot();
    member.wipe();
    member.start();
    // It gets no further than its admission, because its disk stalls when its log begins.
    const hasJoined = async () => (await member.disk.view.list('/data')).includes('snapshots');
    while (!(await hasJoined().catch(() => false))) await scheduler.sleep(1);
    member.disk.stall(4000);
    await scheduler.sleep(3000);
    leader.kill();
    member.kill();
    mount();
    member.start();
    await scheduler.sleep(10_000);
    assert(member.isReady, 'two of three members have their data, but do not serve');
    leader.start();
    await service.settled();
    await service.check();
  },
};

/** The removal of one of two members needs its disk, which stalls. It must not be stopped yet. */
export const slowRemoval: ReplicaScenario = {
  members: 2,
  timeoutMs: 1000,
  async exercise(service) {
    const [{ replica }, leaver] = service.cast;
    await service.check();
    leaver.expected = /has removed this member/;
    leaver.disk.stall(15_000);
    for (const attempt of ['first', 'second'])
      await assert.rejects(
        replica.remove(leaver.name),
        { code: 'REPLICA_UNKNOWN_OUTCOME' },
        attempt,
      );
    for (const listed of [replica.members, await replica.status()])
      assert.equal(listed.find(({ id }) => id === leaver.name)?.role, 'voter');

    service.members = service.members.filter((member) => member !== leaver);
    await service.settled();
    leaver.kill();
    await service.check();
    await assert.rejects(replica.remove(leaver.name), /is not a member/);
  },
};
