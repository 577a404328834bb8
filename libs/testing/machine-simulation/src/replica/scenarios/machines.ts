import assert from 'node:assert/strict';
import { eventually } from '../../stage/waiting.ts';
import { drift, rebuild, replaceDisk, restart, untilOutvoted } from '../changes.ts';
import type { Line } from '../service/journal.ts';
import type { ReplicaScenario } from '../service/service.ts';

/** The old member is first down, and then up under a new leader. */
export const upgradeByLog: ReplicaScenario = {
  async exercise(service) {
    const { history, scheduler } = service;
    const [old, first, second] = service.cast;
    const submitNew = () => history.submit(first.replica, {}, history.newMark(2));
    await service.check();
    for (const member of [first, second]) await restart(service, member, 2);
    await old.stop();
    await scheduler.sleep(5000);
    await service.startAll();
    await scheduler.sleep(2000);
    await assert.rejects(submitNew(), { code: 'REPLICA_UNAVAILABLE' });
    await service.check();
    await restart(service, old, 2);
    await service.untilEach(({ replica }) => (replica.version === 2 ? null : 'has not migrated'));
    await submitNew();
    await replaceDisk(service, first);
    await restart(service, second);
    await service.check();

    await old.stop();
    old.version = 1;
    old.expected = /start the member with the newer program/;
    old.start();
    await eventually(service, () => (old.complaints.length > 0 ? null : 'an old program runs'));
  },
};

export const upgradeBySnapshot: ReplicaScenario = { ...upgradeByLog, snapshotLogBytes: 1 };

/** As a voter, the newcomer would take the quorum with it when it stops. */
export const outdatedNewcomer: ReplicaScenario = {
  members: 1,
  async exercise(service) {
    const [founder] = service.cast;
    await service.check();
    await restart(service, founder, 2);
    const newcomer = service.add();
    newcomer.version = 1;
    newcomer.expected = /newer program/;
    newcomer.quirk = (_, __, append) => newcomer.loop.sleep(3000).then(append);
    newcomer.start();
    await eventually(service, () =>
      newcomer.complaints.length > 0 ? null : 'an old program runs',
    );
    await service.history.submit(founder.replica);
  },
};

export const outvotedLeader: ReplicaScenario = {
  async exercise(service) {
    const [leader] = service.cast;
    await drift(service, [leader]);
    await untilOutvoted(service, leader);
    await assert.rejects(leader.replica.backup('/backup'), { code: 'REPLICA_DIVERGED' });
    await eventually(service, () => (service.leader === leader ? 'it still leads' : null));
    await service.untilEach(({ complaints }) => (complaints.length > 0 ? null : 'has not warned'));
    await rebuild(service, leader);
    await service.check();
  },
};

export const differentResults: ReplicaScenario = {
  async exercise(service) {
    const [, follower] = service.cast;
    await service.scheduler.sleep(3000);
    await drift(service, [follower], 'results');
    await untilOutvoted(service, follower);
  },
};

export const noMajorityAgrees: ReplicaScenario = {
  isOnDisk: true,
  async exercise(service) {
    await drift(service, service.cast.slice(1));
    await service.untilEach(({ replica }) =>
      replica.divergence?.groups.length === 3 ? null : 'reports no three groups',
    );
    await service.check();
  },
};

/** A member that a snapshot has carried past some commands never sees their results. */
export const equalAfterSnapshot: ReplicaScenario = {
  members: 1,
  snapshotLogBytes: 2000,
  async exercise(service) {
    const [{ replica }] = service.cast;
    for (let i = 0; i < 150; i++) await service.history.submit(replica);
    // After this snapshot, no other is due, which could carry the newcomer past the comparison too.
    await replica.backup('/backup');
    await service.scheduler.sleep(1000);
    service.add();
    await service.startAll();
    await service.scheduler.sleep(5000);
    await service.check();
  },
};

export const mistakesInApply: ReplicaScenario = {
  members: 1,
  async exercise(service) {
    const [member] = service.cast;
    const { replica, loop, complaints } = member;
    member.expected = /in place|must not submit/;
    member.quirk = (_, mark) => new Map([['1', mark]]) as unknown as Line;
    await replica.submit('reduced');
    assert.equal(complaints.length, 1, 'a reducer has got no warning');
    member.quirk = async (_, __, append) => {
      await loop.sleep(1);
      void replica.submit('nested');
      return append();
    };
    await assert.rejects(replica.submit('outer'), /must not submit/);
  },
};
