// Scenarios about a store that lists or keeps files badly, and about clones that use the same
// target.
import assert from 'node:assert/strict';
import type { BackupStatus } from '@kiwi/backup';
import { SeededRandom } from '@kiwi/kernel/testing';
import type { StoreTrouble } from '../../backup/simulated-backup-store.ts';
import type { SimulatedClient } from '../../clients/simulated-client.ts';
import type { Machine } from '../../machines/machine.ts';
import type { SimulatedProcess } from '../../machines/simulated-process.ts';
import type { Stage } from '../../stage/stage.ts';
import { eventually } from '../../stage/waiting.ts';
import { EventLoop } from '../../time/event-loop.ts';
import type { Wish } from '../../workloads/restore/restored-node.ts';
import { checkpoint, clientAt, shortLog } from '../cast.ts';
import {
  append,
  at,
  completeBackup,
  expectRefusal,
  expectRestore,
  push,
  settings,
} from '../restoring.ts';
import type { Scenario } from '../run-scenario.ts';
import { startClones } from './clones.ts';

const hourMs = 3_600_000;
/** The manual promises that a backup fails within this time if its present is not restorable. */
const noticeMs = 300_000;
const oneDay = { ...settings, 'backup-keep-days': 1 };

const processOf = ({ processes }: Machine) => processes.at(-1) as SimulatedProcess;
const backupOf = (machine: Machine) => processOf(machine).server?.components.backup;
const statusOf = (machine: Machine) => backupOf(machine)?.status as BackupStatus;

function isReported(machine: Machine): boolean {
  const { lastError, lostFiles } = statusOf(machine);
  return lastError !== null || lostFiles > 0;
}

/** A single machine whose clock makes days pass, with one write and one checkpoint in each step. */
class LongHistory {
  readonly #stage: Stage;
  readonly #machine: Machine;
  readonly #client: SimulatedClient;
  readonly #elements: string[] = [];
  /** The time by the machine's clock at which each element was the last one. */
  readonly #timesMs: number[] = [];

  constructor(stage: Stage, machine: Machine, client: SimulatedClient) {
    this.#stage = stage;
    this.#machine = machine;
    this.#client = client;
  }

  async pass(steps: number): Promise<void> {
    for (let step = 0; step < steps; step++) {
      this.#machine.clock.stepMs += 4 * hourMs;
      await this.write();
      // The status tells of a failure.
      await backupOf(this.#machine)
        ?.now()
        .catch(() => undefined);
      await this.write();
    }
  }

  async write(): Promise<void> {
    this.#elements.push(`e${this.#elements.length}`);
    const timeMs = await append(this.#stage, this.#client, this.#elements.at(-1) as string);
    this.#timesMs.push(timeMs + this.#machine.clock.stepMs);
  }

  /** Restores each moment of the last day, through the store as it behaves now. */
  async expectRetainedMoments(): Promise<void> {
    const { scheduler, backupStore } = this.#stage;
    await scheduler.sleep(3_000);
    const oldestMs = scheduler.now + this.#machine.clock.stepMs - 24 * hourMs;
    for (const [i, timeMs] of this.#timesMs.entries()) {
      const expected = this.#elements.slice(0, i + 1).join();
      if (timeMs >= oldestMs) await expectRestore(this.#stage, backupStore, at(timeMs), expected);
    }
  }

  async expectLatest(wish: Wish = {}): Promise<void> {
    await expectRestore(this.#stage, this.#stage.backupStore, wish, this.#elements.join());
  }
}

async function expiringHistory(stage: Stage, leader: SimulatedProcess): Promise<LongHistory> {
  const history = new LongHistory(stage, leader.machine, await clientAt(stage, leader));
  await completeBackup(stage);
  await history.pass(8);
  return history;
}

const checkpointPaths = ({ backupStore }: Stage) =>
  backupStore.paths.filter((path) => path.includes('/checkpoints/'));

/** The retention runs while one checkpoint is missing from all listings. It keeps its pieces. */
export const unlistedCheckpoint: Scenario = {
  machines: 1,
  settings: oneDay,
  async play(stage, { leader }) {
    const history = await expiringHistory(stage, leader);
    const mend = stage.backupStore.disturb({
      unlisted: new RegExp(checkpointPaths(stage).at(-2) as string),
    });
    await history.pass(3);
    assert.ok(isReported(leader.machine), 'the backup counts as healthy');
    mend();
    await history.expectRetainedMoments();
  },
};

/** Listings from the start are empty. That is reported, and a restore finds the files by name. */
export const emptyListings: Scenario = {
  machines: 1,
  settings: oneDay,
  async play(stage, { leader }) {
    const history = await expiringHistory(stage, leader);
    stage.backupStore.disturb({ listedMax: 0 });
    leader.machine.clock.stepMs += noticeMs;
    await stage.scheduler.sleep(3_000);
    assert.match(statusOf(leader.machine).lastError ?? '', /does not list it/);
    await assert.rejects(history.expectLatest(), /does not list it.*--or-earlier/s);
    await history.expectLatest({ orEarlier: true });
  },
};

/** A recent piece of the log disappears. A checkpoint makes up for it within the stated time. */
export const lostEndOfLog: Scenario = {
  machines: 1,
  settings,
  async play(stage, { leader }) {
    const history = new LongHistory(stage, leader.machine, await clientAt(stage, leader));
    await history.pass(1);
    await stage.scheduler.sleep(2_000);
    const piece = stage.backupStore.paths.findLast((path) => /\.gz$/.test(path));
    // Each copy looks for the newest piece.
    await history.write();
    await stage.scheduler.sleep(2_000);
    stage.backupStore.lose(piece ?? '');
    leader.machine.clock.stepMs += noticeMs;
    await stage.scheduler.sleep(3_000);
    assert.ok(isReported(leader.machine), 'the backup counts as healthy');
    await history.expectLatest();
  },
};

/** A volume is unmounted for some seconds, which leaves an empty directory. */
export const unmountedTarget: Scenario = {
  machines: 1,
  settings,
  async play(stage, { leader }) {
    const history = new LongHistory(stage, leader.machine, await clientAt(stage, leader));
    await history.pass(1);
    await stage.scheduler.sleep(2_000);
    const mount = stage.backupStore.unmount();
    await history.write();
    await stage.scheduler.sleep(3_000);
    mount();
    await history.write();
    await stage.scheduler.sleep(5_000);
    assert.equal(statusOf(leader.machine).lastError, null);
    await history.expectLatest();
  },
};

/** Only one piece of the log goes to the empty directory. */
export const unmountWithinCopy: Scenario = {
  machines: 1,
  settings,
  async play(stage, { leader }) {
    const { backupStore, scheduler } = stage;
    const history = new LongHistory(stage, leader.machine, await clientAt(stage, leader));
    await history.pass(1);
    await scheduler.sleep(2_000);
    const before = new Set(backupStore.paths);
    const stop = backupStore.onWritten(() => {
      const piece = backupStore.paths.find((path) => /\.gz$/.test(path) && !before.has(path));
      if (piece === undefined) return;
      backupStore.lose(piece);
      stop();
    });
    await history.write();
    await scheduler.sleep(10_000);
    await history.write();
    await scheduler.sleep(3_000);
    await history.expectLatest();
  },
};

/** Resolves when the clone leads. */
async function startClone(stage: Stage, original: Machine): Promise<Machine> {
  const [clone] = startClones(stage, [original]) as [Machine];
  await eventually(stage, () =>
    processOf(clone).server?.components.raft.role === 'leader' ? null : 'the clone does not lead',
  );
  return clone;
}

/** The clone writes more than the original ever does, and compacts its log. */
async function outrun(stage: Stage, clone: Machine): Promise<void> {
  const client = await clientAt(stage, processOf(clone));
  for (let i = 0; i < 40; i++) await client.demand(push('staging'));
  await checkpoint(processOf(clone));
}

function expectRefused(clone: Machine): void {
  assert.match(statusOf(clone).lastError ?? '', /another history|another copy/);
}

/** A clone compacts its log and restarts while the original is down. It stays refused. */
export const cloneOfStoppedOriginal: Scenario = {
  machines: 1,
  settings: { ...settings, ...shortLog },
  async play(stage, { leader }) {
    const { backupStore, scheduler } = stage;
    const client = await clientAt(stage, leader);
    await append(stage, client, 'e1');
    await completeBackup(stage);
    const clone = await startClone(stage, leader.machine);
    clone.kill();
    await append(stage, client, 'paid');
    await completeBackup(stage);
    leader.machine.kill();
    const mend = backupStore.disturb({ refusals: 1 });
    clone.start();
    await scheduler.sleep(5_000);
    await outrun(stage, clone);
    clone.kill();
    mend();
    clone.start();
    await scheduler.sleep(15_000);
    expectRefused(clone);
    await expectRestore(stage, backupStore, {}, 'e1,paid');
  },
};

/** Nothing in the log tells the clone of an idle original from a restart. */
export const cloneOfIdleOriginal: Scenario = {
  machines: 1,
  settings: { ...settings, ...shortLog },
  async play(stage, { leader }) {
    const client = await clientAt(stage, leader);
    await append(stage, client, 'e1');
    await completeBackup(stage);
    const clone = await startClone(stage, leader.machine);
    await outrun(stage, clone);
    await stage.scheduler.sleep(10_000);
    expectRefused(clone);
    await append(stage, client, 'paid');
    await expectRestore(stage, await completeBackup(stage), {}, 'e1,paid');
  },
};

/** A restarted original continues its backup, although its log no longer reaches back to it. */
export const originalAfterOutage: Scenario = {
  machines: 1,
  settings: { ...settings, ...shortLog },
  async play(stage, { leader: { machine } }) {
    await append(stage, await clientAt(stage, processOf(machine)), 'e1');
    await completeBackup(stage);
    const mend = stage.backupStore.disturb({ refusals: 1 });
    await append(stage, await clientAt(stage, processOf(machine)), 'e2');
    await checkpoint(processOf(machine));
    machine.kill();
    mend();
    machine.start();
    await stage.scheduler.sleep(5_000);
    await expectRestore(stage, await completeBackup(stage), {}, 'e1,e2');
  },
};

/** The log of a clone gets into the target. The original says so, and no restore mixes the two. */
export const filesOfClone: Scenario = {
  machines: 1,
  settings,
  async play(stage, { leader }) {
    const { backupStore, scheduler } = stage;
    const client = await clientAt(stage, leader);
    await append(stage, client, 'e1');
    await completeBackup(stage);
    const clone = await startClone(stage, leader.machine);
    clone.kill();
    clone.settings['backup-target'] = '/staging';
    clone.start();
    await append(stage, client, 'paid');
    await append(stage, client, 'shipped');
    await scheduler.sleep(5_000);
    await outrun(stage, clone);
    await scheduler.sleep(3_000);
    const open = backupStore.attach(new EventLoop(scheduler));
    for (const name of await open('/staging').list('log')) {
      const bytes = (await open('/staging').read(`log/${name}`)) as Buffer;
      await open('/backup').write(`log/${name}`, bytes);
    }
    await expectRefusal(stage, backupStore, {}, /belongs to another history/);
    leader.machine.clock.stepMs += noticeMs;
    await scheduler.sleep(3_000);
    expectRefused(leader.machine);
  },
};

/**
 * A store misbehaves in a way that the seed draws, while a clone tries to write to it. Every
 * retained moment restores, or the backup says that it fails. Kiwi never deletes what one needs.
 */
export function unreliableTarget(seed: number): Scenario {
  return {
    machines: 1,
    settings: oneDay,
    async play(stage, { leader }) {
      const random = new SeededRandom(seed);
      const history = await expiringHistory(stage, leader);
      const clone = await startClone(stage, leader.machine);
      await outrun(stage, clone);
      await history.pass(1);
      const recent = stage.backupStore.paths.filter((path) => /\/(?:log|checkpoints)\//.test(path));
      const isLoss = random.chance(0.25);
      if (isLoss) stage.backupStore.lose(random.pick(recent));
      const mend = stage.backupStore.disturb(
        random.pick<Partial<StoreTrouble>>([
          { unlisted: new RegExp(random.pick(recent)) },
          { unlisted: new RegExp(random.pick(['/log/', '/checkpoints/', '/data/[0-7]'])) },
          { listingDelayMs: random.between(100, 20_000) },
          { listedMax: random.pick([0, 1, 3, 5]) },
        ]),
      );
      await history.pass(random.pick([1, 2, 3]));
      await stage.scheduler.sleep(20_000);
      if (!isReported(leader.machine)) await history.expectRetainedMoments();
      mend();
      expectRefused(clone);
      await history.pass(1);
      await stage.scheduler.sleep(60_000);
      await (isLoss ? history.expectLatest() : history.expectRetainedMoments());
    },
  };
}
