import { mkdtemp, rm } from 'node:fs/promises';
import { tmpdir } from 'node:os';
import { join } from 'node:path';
import { afterEach, beforeEach, describe, expect, it } from '@jest/globals';
import type { BackupTarget } from '../backup-target.ts';
import { checkpointPath, namePrefix } from '../format/names.ts';
import { BackupReader } from '../restore/backup-reader.ts';
import { openTarget } from '../target/open-target.ts';
import { MockStore } from '../testing/mock-store.ts';
import { TestNode, timeOfIndex } from '../testing/test-node.ts';
import { Backup } from './backup.ts';

const unlisted = 'but does not list it';
let folder: string;
let store: MockStore;
let target: BackupTarget;
let source: TestNode;
let backup: Backup;
let clockMs: number;

beforeEach(async () => {
  folder = await mkdtemp(join(tmpdir(), 'kiwi-restore-check-'));
  store = await MockStore.start();
  const access = { endpoint: store.endpoint, region: '', accessKey: 'id', secretKey: 'secret' };
  target = openTarget('s3://bucket', access, {});
  source = new TestNode(join(folder, 'node'));
  clockMs = timeOfIndex(0);
  const clocks = { wallClock: () => clockMs, monotonicClock: () => clockMs };
  backup = new Backup({ source, target, intervalMs: 5, keepDays: 1, release: '1.4.0', ...clocks });
});
afterEach(async () => {
  backup.abandon();
  store.stop();
  await rm(folder, { recursive: true });
});

async function checkpoints(count: number): Promise<void> {
  for (let i = 0; i < count; i++) {
    source.write('x');
    await backup.now();
  }
}

/** Fetches every checkpoint that a restore finds, and returns their indexes. */
async function restorable(): Promise<number[]> {
  const reader = await BackupReader.open(target);
  for (const checkpoint of reader.checkpoints)
    await reader.fetchCheckpoint(checkpoint, await mkdtemp(join(folder, 'restored-')));
  return reader.checkpoints.map(({ index }) => index);
}

async function until(condition: () => boolean): Promise<void> {
  while (!condition()) await new Promise((resolve) => setTimeout(resolve, 2));
}

describe('A store that counts delete markers as keys', () => {
  it.each([245, 248, 250, 2_000])('with %i of them loses nothing, and fails', async (count) => {
    await checkpoints(6);
    store.markers = new Set(
      Array.from({ length: count }, (_, i) => `checkpoints/${namePrefix(0)}-${i}`),
    );
    clockMs = timeOfIndex(3) + 86_400_000;
    for (let i = 0; i < 3; i++) await expect(checkpoints(1)).rejects.toThrow(unlisted);
    expect(backup.status.lastError).toContain(unlisted);
    // The next progress names the newest checkpoint.
    await backup.stop();
    expect(await restorable()).toEqual([1, 2, 3, 4, 5, 6, 7, 8, 9]);
    expect(await (await BackupReader.open(target)).findDefects()).toEqual([
      expect.stringContaining(unlisted),
    ]);
  });

  it('works with those that the retention leaves, because no listing passes them', async () => {
    store.markers = new Set();
    store.pageSize = 6;
    await checkpoints(10);
    for (const index of [5, 10]) {
      clockMs = timeOfIndex(index) + 86_400_000;
      await checkpoints(1);
    }
    await checkpoints(2);
    expect([...store.markers].filter((key) => key.startsWith('log/'))).toHaveLength(10);
    expect(await restorable()).toEqual([10, 11, 12, 13, 14]);
    expect(backup.status).toMatchObject({ failures: 0, lostFiles: 0 });
  });
});

it('no piece is deleted while a listing lacks a checkpoint between others', async () => {
  await checkpoints(8);
  store.unlisted.add(checkpointPath({ index: 5, term: 1, timeMs: timeOfIndex(5) }));
  clockMs = timeOfIndex(3) + 86_400_000;
  for (let i = 0; i < 3; i++) await expect(checkpoints(1)).rejects.toThrow(unlisted);
  store.unlisted.clear();
  await checkpoints(2);
  expect((await restorable()).slice(0, 4)).toEqual([3, 4, 5, 6]);
});

describe('Within five minutes, a leader', () => {
  async function withLogAfterCheckpoint(): Promise<string> {
    await checkpoints(1);
    source.write('after');
    backup.start();
    await until(() => backup.firstNeededIndex === 3);
    return [...store.objects.keys()].findLast((key) => key.startsWith('log/')) as string;
  }

  it('reports a piece of the log that no listing shows', async () => {
    const path = await withLogAfterCheckpoint();
    store.unlisted.add(path);
    clockMs += 300_000;
    await until(() => backup.status.lastError !== null);
    expect(backup.status.lastError).toContain(`${path}, ${unlisted}`);
  });

  it('makes up for a lost piece with a checkpoint, and counts it', async () => {
    store.objects.delete(await withLogAfterCheckpoint());
    clockMs += 300_000;
    await until(() => backup.status.checkpoints === 2);
    expect(backup.status).toMatchObject({ lastError: null, lostFiles: 1 });
    expect(await restorable()).toEqual([1, 2]);
  });
});
