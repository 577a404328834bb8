import assert from 'node:assert/strict';
import type { SimulatedBackupStore } from '../../backup/simulated-backup-store.ts';
import { encryption } from '../../plan/plan.ts';
import { EventLoop } from '../../time/event-loop.ts';
import { untilBackupCatchesUp } from '../../workloads/restore/caught-up.ts';
import { checkEncryption } from '../../workloads/restore/restore.ts';
import { restoreAndRead } from '../../workloads/restore/restored-node.ts';
import {
  castOf,
  checkpoint,
  checkpointAtFounding,
  clientAt,
  neighbourOf,
  noMemory,
  shortLog,
} from '../cast.ts';
import {
  append,
  at,
  before,
  completeBackup,
  duringOutage,
  expectRefusal,
  expectRestore,
  otherList,
  push,
  settings,
} from '../restoring.ts';
import type { Scenario } from '../run-scenario.ts';

/** A restore ends in the middle of a batch, and refuses a time that the backup has not reached. */
export const momentsOfBackup: Scenario = {
  machines: 1,
  settings,
  async play(stage, { leader }) {
    const client = await clientAt(stage, leader);
    await completeBackup(stage);
    await client.pipeline([push('e1'), push('e2'), push('e3')]);
    const store = await completeBackup(stage);
    await expectRestore(stage, store, before(push('e3')), 'e1,e2');
    await expectRefusal(stage, store, at(stage.scheduler.now + 60_000), /complete only up to/);
  },
};

/** A restore finds a time after a clock that was ahead has been corrected. */
export const backupOfWrongClock: Scenario = {
  machines: 1,
  settings,
  async play(stage, { leader }) {
    const client = await clientAt(stage, leader);
    await completeBackup(stage);
    await append(stage, client, 'e1');
    leader.machine.clock.stepMs = 3_600_000;
    await append(stage, client, 'e2');
    await stage.scheduler.sleep(2_000);
    leader.machine.clock.correct();
    await stage.scheduler.sleep(4_000);
    const timeMs = await append(stage, client, 'e3');
    await append(stage, client, 'e4');
    await expectRestore(stage, await completeBackup(stage), at(timeMs), 'e1,e2,e3');
  },
};

/** The store fails at the start and again later. The backup misses nothing. */
export const backupStoreFails: Scenario = {
  machines: 1,
  settings,
  beforeStart: ({ scheduler, backupStore }) =>
    scheduler.after(7_000, backupStore.disturb({ refusals: 1, affects: /^(?!read progress)/ })),
  async play(stage, { leader }) {
    const { backupStore, scheduler } = stage;
    const client = await clientAt(stage, leader);
    await append(stage, client, 'e1');
    const { gaplessFromMs } = await untilBackupCatchesUp(stage);
    const mend = backupStore.disturb({ refusals: 1, affects: /^write log/ });
    const timeMs = await append(stage, client, 'e2');
    await scheduler.sleep(5_000);
    mend();
    await append(stage, client, 'e3');
    const backup = await untilBackupCatchesUp(stage);
    assert.equal(backup.gaplessFromMs, gaplessFromMs, 'the log of the backup has a gap');
    await expectRestore(stage, backup.store, at(timeMs), 'e1,e2');
  },
};

/** The node drops log that the backup lacks. Only the moments in that gap cannot be restored. */
export const gapInBackup: Scenario = {
  machines: 1,
  settings: { ...settings, ...shortLog },
  async play(stage, { leader }) {
    const client = await clientAt(stage, leader);
    await completeBackup(stage);
    const beforeGapMs = await append(stage, client, 'e1');
    await append(stage, client, 'e2');
    const inGapMs = await duringOutage(stage, async () => {
      const timeMs = await append(stage, client, 'e3');
      await append(stage, client, 'e4', otherList);
      await checkpoint(leader);
      return timeMs;
    });
    await append(stage, client, 'e5');
    const store = await completeBackup(stage);
    await expectRestore(stage, store, at(beforeGapMs), 'e1');
    await expectRefusal(stage, store, at(inGapMs), /log is incomplete/);
    // Each restore ends with a loss of power, which by chance may spare a file without a sync.
    for (let i = 0; i < 5; i++) await expectRestore(stage, store, {}, 'e1,e2,e3,e5,e4');
  },
};

/** Only a checkpoint from after a moment leads to it, and the entries in between are no writes. */
export const restartAfterGap: Scenario = {
  machines: 1,
  settings: { ...settings, ...shortLog },
  async play(stage, { leader }) {
    const { machine } = leader;
    const timeMs = await duringOutage(stage, async () => {
      const writtenMs = await append(stage, await clientAt(stage, leader), 'e1');
      await checkpoint(leader);
      machine.kill();
      // A budget enables a log feature. That entry has a time, but does not move the log's clock.
      Object.assign(machine.settings, noMemory, { 'checkpoint-trailing-bytes': '1mb' });
      machine.start();
      await checkpoint((await castOf(stage)).leader);
      return writtenMs;
    });
    await expectRestore(stage, stage.backupStore, at(timeMs), 'e1');
  },
};

/** A checkpoint from before the first write serves for every earlier moment. */
export const backupWithoutWrites: Scenario = {
  machines: 1,
  settings,
  beforeStart: checkpointAtFounding,
  async play(stage) {
    await expectRestore(stage, await completeBackup(stage), at(0), '');
  },
};

/** Whenever a disaster strikes, the backup has each write from before the time that it reports. */
export const disasterDuringCopy: Scenario = {
  machines: 1,
  settings,
  async play(stage, { leader }) {
    const { backupStore, scheduler, random } = stage;
    const client = await clientAt(stage, leader);
    await completeBackup(stage);
    const writtenMs = await append(stage, client, 'e1');
    // The store is copied after each write, so no state of it is left out.
    const copies: SimulatedBackupStore[] = [];
    const stopCopying = backupStore.onWritten(() => copies.push(backupStore.copy(random.fork())));
    await scheduler.sleep(1_500);
    stopCopying();
    for (const copy of copies) {
      await expectRestore(stage, copy, at(writtenMs), 'e1').catch((error: Error) => {
        if (!error.message.includes('complete only up to')) throw error;
      });
    }
  },
};

/** All shards are restored to one moment, which even the oldest of them has. */
export const backupOfShards: Scenario = {
  shards: 2,
  machines: 1,
  settings,
  async play(stage, { leader }) {
    const client = await clientAt(stage, leader);
    await completeBackup(stage);
    await append(stage, client, 'e1', otherList);
    await append(stage, client, 'e2');
    await append(stage, client, 'e3', otherList);
    await expectRestore(stage, await completeBackup(stage), before(push('e2')), 'e1');
    neighbourOf(leader).loop.pause();
    const pausedMs = stage.scheduler.startOfRun + stage.scheduler.now;
    await stage.scheduler.sleep(1_000);
    await append(stage, client, 'e4');
    await stage.scheduler.sleep(2_000);
    const { result } = await restoreAndRead(stage, stage.backupStore, {}, 1);
    assert.ok(result.timeMs <= pausedMs, 'the restore reports a moment that one shard lacks');
  },
};

/** Of the last pieces of a former leader only one arrives, and it lies within its successor's. */
export const nestedPieces: Scenario = {
  machines: 1,
  settings,
  async play(stage, { leader }) {
    const client = await clientAt(stage, leader);
    const target = stage.backupStore.attach(new EventLoop(stage.scheduler))('/backup');
    await completeBackup(stage);
    const earlier = await target.list('log');
    const timeMs = await append(stage, client, 'e1');
    await completeBackup(stage);
    await append(stage, client, 'e2');
    await completeBackup(stage);
    leader.machine.kill();
    const lost = (await target.list('log')).filter((name) => !earlier.includes(name));
    const latePath = `log/${lost.at(-1)}`;
    const late = await target.read(latePath);
    assert.ok(lost.length > 1 && late !== null, 'the former leader has too few pieces');
    for (const name of lost) await target.remove(`log/${name}`);
    const mend = stage.backupStore.disturb({ refusals: 1 });
    leader.machine.start();
    await append(stage, await clientAt(stage, (await castOf(stage)).leader), 'e3');
    mend();
    await completeBackup(stage);
    await target.write(latePath, late);
    await expectRestore(stage, stage.backupStore, at(timeMs), 'e1');
    await expectRestore(stage, stage.backupStore, before(push('e3')), 'e1,e2');
  },
};

/** A rotation during a failover loses nothing, although the next leader gets the key late. */
export const rotatedKey: Scenario = {
  settings: { ...settings, ...encryption },
  async play(stage, { leader, follower }) {
    const client = await clientAt(stage, follower);
    await append(stage, client, 'e1');
    await completeBackup(stage);
    stage.backupStore.hasRotated = (id) => id === leader.machine.id;
    await append(stage, client, 'e2');
    await completeBackup(stage);
    leader.machine.kill();
    await append(stage, client, 'e3');
    await stage.scheduler.sleep(5_000);
    stage.backupStore.hasRotated = () => true;
    const store = await completeBackup(stage);
    checkEncryption(stage, store, 'journal');
    await expectRestore(stage, store, before(push('e2')), 'e1');
    await expectRestore(stage, store, {}, 'e1,e2,e3');
  },
};
