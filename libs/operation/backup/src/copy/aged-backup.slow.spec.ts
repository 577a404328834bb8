import { mkdtemp, rm } from 'node:fs/promises';
import { tmpdir } from 'node:os';
import { join } from 'node:path';
import { setTimeout as pause } from 'node:timers/promises';
import { afterEach, beforeEach, describe, expect, it } from '@jest/globals';
import { encodeCheckpointRecord } from '../format/checkpoint-record.ts';
import { checkpointPath, indexOfName, namePrefix } from '../format/names.ts';
import { GroupBackups } from '../target/group-backups.ts';
import { AgedTarget } from '../testing/aged-target.ts';
import { TestNode, timeOfIndex } from '../testing/test-node.ts';
import { Backup } from './backup.ts';

const day = 24;
const year = 365 * 24;

let folder: string;
beforeEach(async () => {
  folder = await mkdtemp(join(tmpdir(), 'kiwi-aged-'));
});
afterEach(() => rm(folder, { recursive: true }));

/** A new leader beside a backup of so many hours. */
function leaderAfter(hours: number, keepDays: number, aheadMs = 0) {
  const target = new AgedTarget({ clusterId: 'one', hours, endMs: timeOfIndex(hours * 3600) });
  const source = new TestNode(folder);
  source.firstIndex = target.lastIndex + 1;
  const clock = () => timeOfIndex(source.lastIndex);
  const backup = new Backup({
    source,
    target,
    keepDays,
    intervalMs: 1,
    release: '1.3.0',
    wallClock: () => clock() + aheadMs,
    monotonicClock: clock,
  });
  /** Writes for an hour, and returns the requests of the checkpoint that follows. */
  const anHourLater = async () => {
    const before = { ...target.counts };
    source.write(...Array<string>(3600).fill('x'));
    await backup.now();
    source.compact(source.lastIndex);
    const { lists, names, reads } = target.counts;
    return { requests: lists + reads - before.lists - before.reads, names: names - before.names };
  };
  const firstIndexIn = async (name: string) =>
    indexOfName((await target.page(name, { limit: 1 }))[0]?.name ?? '');
  return { target, source, backup, anHourLater, firstIndexIn };
}

describe.each([0, 36_500])('With keep_days = %i', (keepDays) => {
  it('a new leader and its checkpoints cost the same after ten years as after one', async () => {
    const costs = [];
    for (const hours of [year, 10 * year]) {
      const { target, backup, anHourLater } = leaderAfter(hours, keepDays);
      costs.push([await anHourLater(), await anHourLater()]);
      expect([target.counts.removals, backup.status.lostFiles]).toEqual([0, 0]);
    }
    for (const [i, { requests, names }] of costs[1]?.entries() ?? []) {
      // The pieces of this node fall among other neighbours.
      expect(Math.abs(requests - (costs[0]?.[i]?.requests ?? 0))).toBeLessThan(5);
      expect(requests).toBeLessThan(100);
      expect(names).toBeLessThan(15_000);
    }
  });
});

it('a long retention removes an hour in each hour, with a limited number of requests', async () => {
  const { target, backup, anHourLater, firstIndexIn } = leaderAfter(3 * year, 3 * 365);
  for (let hour = 1; hour <= 4; hour++) {
    expect((await anHourLater()).requests).toBeLessThan(hour === 1 ? 650 : 600);
    expect(await firstIndexIn('checkpoints')).toBe(hour * 3600);
    expect(await firstIndexIn('log')).toBe(hour * 3600 + 1);
  }
  expect([target.counts.removals, backup.status.lostFiles]).toEqual([4 * 720 + 3, 0]);
});

it('a shortened retention is worked off in the background', async () => {
  const hours = 45 * day;
  const { target, backup, anHourLater, firstIndexIn } = leaderAfter(hours, 1);
  await anHourLater();
  expect(target.counts.removals).toBeLessThan(6000);
  backup.start();
  const oldest = (hours + 1 - day) * 3600;
  while ((await firstIndexIn('log')) !== oldest + 1) await pause(5);
  await anHourLater();
  await backup.stop();
  expect(await firstIndexIn('checkpoints')).toBe(oldest + 3600);
  const kept = Array.from({ length: day }, (_, i) => target.piecesOf(hours - 1 - i)).flat();
  const left = await target.list('data');
  expect(left).toEqual(expect.arrayContaining(kept));
  expect(left).toHaveLength(kept.length + 2 * 2);
  expect(backup.status).toMatchObject({ failures: 0, lostFiles: 0 });
});

it('a clock that jumps ahead expires nothing of a long history', async () => {
  const { target, anHourLater } = leaderAfter(100 * day, 101, 5 * year * 3_600_000);
  for (let hour = 0; hour < 2; hour++) await anHourLater();
  expect(target.counts.removals).toBe(0);
});

it('a piece goes after several rounds, unless any later checkpoint uses it', async () => {
  const hours = 50 * day;
  const { target, anHourLater } = leaderAfter(hours, 50);
  const [unused = '', reused = '', late = ''] = target.piecesOf(0);
  const record = (index: number, piece: string) =>
    target.write(
      checkpointPath({ index, term: 1, timeMs: timeOfIndex(index) }),
      encodeCheckpointRecord({
        clusterId: 'one',
        files: [{ name: 'a', bytes: 0, pieces: [piece] }],
      }),
    );
  const exists = async (piece: string) => (await target.read(`data/${piece}`)) !== null;
  await target.remove(checkpointPath({ index: 3600, term: 1, timeMs: timeOfIndex(3600) }));
  await record(1100 * 3600 + 1, reused);
  for (let round = 0; round < 4; round++) await anHourLater();
  // The record of a former leader arrives after the sweep, and after later ones.
  expect(await exists(unused)).toBe(true);
  await record(hours * 3600 + 1, late);
  await anHourLater();
  expect(await Promise.all([unused, reused, late].map(exists))).toEqual([false, true, true]);
});

describe('Files that something else removes', () => {
  const removeLogAt = async (target: AgedTarget, index: number) => {
    const [file] = await target.page('log', { after: namePrefix(index), limit: 1 });
    await target.remove(`log/${file?.name}`);
  };

  it('are noticed at once at the beginning of years', async () => {
    const { target, backup, anHourLater } = leaderAfter(3 * year, 0);
    await anHourLater();
    await removeLogAt(target, 1);
    await target.remove(`data/${target.piecesOf(0)[0]}`);
    await anHourLater();
    expect(backup.status.lostFiles).toBe(2);
  });

  it('are noticed within a day anywhere in a week, unlike a gap that was there before', async () => {
    const { target, backup, anHourLater } = leaderAfter(7 * day, 0);
    await removeLogAt(target, 50 * 3600);
    for (let hour = 0; hour < day; hour++) await anHourLater();
    expect(backup.status.lostFiles).toBe(0);
    await removeLogAt(target, 100 * 3600);
    for (let hour = 0; hour < day; hour++) await anHourLater();
    expect(backup.status.lostFiles).toBe(1);
  });
});

it('a node with an older copy of the data is refused without a pass over the log', async () => {
  const { target, source, backup } = leaderAfter(10 * year, 7);
  source.firstIndex = 100;
  await expect(backup.now()).rejects.toMatchObject({ code: 'KIWI_BACKUP_FOREIGN' });
  expect(target.counts.lists).toBeLessThan(100);
});

it('the backup of a retired group is removed in steps', async () => {
  const { target } = leaderAfter(day, 7);
  const backups = new GroupBackups(target, 1);
  expect(await backups.removeSome({ index: 0, generation: 0 })).toBe(true);
  expect(target.counts.removals).toBeLessThan(6000);
  await backups.remove({ index: 0, generation: 0 });
  expect([await target.list('log'), await target.list('data')]).toEqual([[], []]);
});
