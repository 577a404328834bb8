import { mkdtemp, readdir, rm } from 'node:fs/promises';
import { tmpdir } from 'node:os';
import { join } from 'node:path';
import { setTimeout as pause } from 'node:timers/promises';
import { afterEach, beforeEach, describe, expect, it, jest } from '@jest/globals';
import { BackupReader } from '../restore/backup-reader.ts';
import type { BackupTarget } from '../backup-target.ts';
import { openTarget } from '../target/open-target.ts';
import { readShardCount, shardTarget } from '../target/shard-target.ts';
import { MockStore } from '../testing/mock-store.ts';
import { TestNode, timeOfIndex } from '../testing/test-node.ts';
import { Backup } from './backup.ts';

const hourMs = 3_600_000;

let folder: string;
let store: MockStore;
let target: BackupTarget;
let source: TestNode;
let clockMs: number;

beforeEach(async () => {
  folder = await mkdtemp(join(tmpdir(), 'kiwi-inventory-'));
  store = await MockStore.start();
  const access = { endpoint: store.endpoint, region: '', accessKey: 'id', secretKey: 'secret' };
  target = openTarget('s3://bucket', access, {});
  source = new TestNode(join(folder, 'node'));
  clockMs = timeOfIndex(0);
});
afterEach(async () => {
  store.stop();
  await rm(folder, { recursive: true });
});

function backupOf(node = source, place = target): Backup {
  const options = { intervalMs: 10, keepDays: 1, release: '1.0.0', wallClock: () => clockMs };
  return new Backup({ source: node, target: place, ...options, monotonicClock: () => clockMs });
}

/** The last entry that a restore gives. */
async function restoredIndex(): Promise<number> {
  const reader = await BackupReader.open(target);
  const plan = reader.plan(() => true);
  if (plan === null) throw new Error('there is no checkpoint');
  const directory = await mkdtemp(join(folder, 'restored-'));
  await reader.fetchCheckpoint(plan.checkpoint, directory);
  expect(await readdir(directory)).toContain(`manifest-${plan.checkpoint.index}`);
  let { index } = plan.checkpoint;
  for await (const entries of reader.entries(plan.log, index))
    index = entries.at(-1)?.index ?? index;
  return index;
}

const keysOf = (prefix: string) =>
  [...store.objects.keys()].filter((key) => key.startsWith(prefix));

async function until(condition: () => boolean): Promise<void> {
  while (!condition()) await new Promise((resolve) => setTimeout(resolve, 5));
}

describe.each([
  ['removed', (key: string) => store.objects.delete(key)],
  ['archived', (key: string) => store.archived.add(key)],
])('Files that the store has %s', (_, lose) => {
  it.each(['data/', 'checkpoints/'])(
    'in %s are copied again, also without writes',
    async (kind) => {
      source.write('a');
      const backup = backupOf();
      await backup.now();
      keysOf(kind).forEach(lose);
      expect(await backup.now()).toMatchObject({ index: 1, lostFiles: 0 });
      expect(await restoredIndex()).toBe(1);
    },
  );

  it('in the log are noticed within an hour, and a new checkpoint replaces them', async () => {
    source.write('a');
    const backup = backupOf();
    await backup.now();
    source.write('b');
    backup.start();
    await until(() => backup.firstNeededIndex === 3);
    lose(keysOf('log/')[1] ?? '');
    clockMs += hourMs;
    await until(() => backup.status.checkpoints === 2);
    await backup.stop();
    expect(backup.status.lostFiles).toBe(1);
    expect(await restoredIndex()).toBe(2);
  });

  it('are counted for as long as an earlier moment needs them', async () => {
    const backup = backupOf();
    source.write('a');
    await backup.now();
    source.write('b');
    await backup.now();
    lose(keysOf('checkpoints/')[0] ?? '');
    source.write('c');
    expect(await backup.now()).toMatchObject({ lostFiles: 1 });
    clockMs += 25 * hourMs;
    expect(await backup.now()).toMatchObject({ lostFiles: 0 });
  });
});

it('a target that was emptied gets a complete backup at once', async () => {
  source.write('a');
  const backup = backupOf();
  await backup.now();
  store.objects.clear();
  backup.start();
  await until(() => backup.status.checkpoints === 2);
  await backup.stop();
  expect(await restoredIndex()).toBe(1);
});

it('a backup without its claim can be restored, refuses others, and gets it back', async () => {
  source.write('a');
  const backup = backupOf();
  await backup.now();
  store.objects.delete('kiwi-backup.json');
  expect(await restoredIndex()).toBe(1);
  const other = new TestNode(join(folder, 'other'), 'two');
  other.write('x');
  await expect(backupOf(other).now()).rejects.toMatchObject({ code: 'KIWI_BACKUP_FOREIGN' });
  await backup.now();
  expect(keysOf('kiwi-backup.json')).toHaveLength(1);
});

it('the number of shards is written again', async () => {
  source.write('a');
  const backup = backupOf(source, shardTarget(target, 1, 2));
  await backup.now();
  store.objects.delete('backup-shards.json');
  await backup.now();
  expect(await readShardCount(target)).toBe(2);
});

it('the progress moves on without writes, but only while a majority confirms the leader', async () => {
  source.write('a');
  const backup = backupOf();
  const progressAfter = async (idleMs: number) => {
    source.idleMs = idleMs;
    await backup.now();
    return (await BackupReader.open(target)).progress;
  };
  const confirmed = { index: 1, timeMs: timeOfIndex(1) + 5000 };
  expect(await progressAfter(5000)).toMatchObject(confirmed);
  source.isConfirmed = false;
  expect(await progressAfter(9000)).toMatchObject(confirmed);
});

it('a store gets the progress after writes, after an idle minute and at the stop', async () => {
  source.write('a');
  const backup = backupOf(source, shardTarget(target, 0, 1));
  const rounds = jest.spyOn(source, 'confirmProgress').mock.calls;
  const writes = () => store.requests.filter(({ method }) => method === 'PUT');
  await backup.now();
  const before = writes().length;
  const versions = () =>
    writes().filter(({ url }, i) => i >= before && url?.endsWith('progress.json')).length;
  const versionsAfter = async (idleMs: number) => {
    source.idleMs = idleMs;
    for (const end = rounds.length + 3; rounds.length < end;) await pause(5);
    return versions();
  };
  backup.start();
  const counts = [await versionsAfter(0), await versionsAfter(59_000), await versionsAfter(60_000)];
  source.write('b');
  counts.push(await versionsAfter(60_000));
  await backup.stop();
  expect([...counts, versions()]).toEqual([0, 0, 1, 2, 3]);
});
