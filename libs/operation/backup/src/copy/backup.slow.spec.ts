import {
  mkdir,
  mkdtemp,
  readdir,
  readFile,
  rename,
  rm,
  truncate,
  writeFile,
} from 'node:fs/promises';
import { tmpdir } from 'node:os';
import { join } from 'node:path';
import { afterEach, beforeEach, describe, expect, it, jest } from '@jest/globals';
import { pause, realClock, silentLogger } from '@kiwi/kernel';
import { BackupReader } from '../restore/backup-reader.ts';
import { DirectoryTarget } from '../target/directory-target.ts';
import { TestNode, timeOfIndex } from '../testing/test-node.ts';
import { Backup } from './backup.ts';

const dayMs = 86_400_000;

let folder: string;
let place: string;
let clockMs: number;

beforeEach(async () => {
  folder = await mkdtemp(join(tmpdir(), 'kiwi-backup-'));
  place = join(folder, 'backup');
  await mkdir(place);
  clockMs = timeOfIndex(0);
});
afterEach(() => rm(folder, { recursive: true }));

const node = (name: string, clusterId?: string) => new TestNode(join(folder, name), clusterId);

function backupOf(source: TestNode, keepDays = 0, monotonicClock = () => clockMs): Backup {
  const target = new DirectoryTarget(place);
  const wallClock = () => clockMs;
  return new Backup({
    source,
    target,
    intervalMs: 10,
    keepDays,
    release: '1.0.0',
    // These nodes all have the same term, which only one process may lead.
    writerId: 'leader',
    wallClock,
    monotonicClock,
  });
}

/** What a restore of everything gives: the files of a checkpoint, and the entries after it. */
async function restored(): Promise<{ files: string[]; entries: string[] }> {
  const reader = await BackupReader.open(new DirectoryTarget(place));
  const plan = reader.plan(() => true);
  if (plan === null) throw new Error('there is no checkpoint');
  const directory = await mkdtemp(join(folder, 'restored-'));
  await reader.fetchCheckpoint(plan.checkpoint, directory);
  const entries: string[] = [];
  for await (const piece of reader.entries(plan.log, plan.checkpoint.index)) {
    entries.push(...piece.map(({ data }) => Buffer.from(data).toString()));
  }
  return { files: (await readdir(directory)).sort(), entries };
}

async function until(condition: () => boolean): Promise<void> {
  while (!condition()) await new Promise((resolve) => setTimeout(resolve, 5));
}

describe('A backup', () => {
  it('asks the leader to keep the log that it lacks, within a limit', async () => {
    const source = node('a');
    source.write('a', 'b');
    const backup = backupOf(source);
    await backup.now();
    source.write('c');
    backup.written(1000);
    expect(backup.firstNeededIndex).toBe(3);
    source.isLeader = false;
    expect(backup.firstNeededIndex).toBe(Infinity);
    source.isLeader = true;
    backup.written(2 ** 28);
    expect(backup.firstNeededIndex).toBe(Infinity);
    backup.start();
    await until(() => backup.firstNeededIndex === 4);
    await backup.stop();
  });

  it('follows the log continuously, and completes itself when it stops', async () => {
    const source = node('a');
    source.write('a', 'b');
    const backup = backupOf(source);
    backup.start();
    await until(() => backup.status.checkpoints === 1);
    source.write('c');
    await until(() => backup.status.lagMs === 0 && backup.status.lastSuccessMs !== null);
    source.write('d');
    await backup.stop();
    expect(await restored()).toEqual({
      files: ['manifest-2', 'segment-2'],
      entries: ['c', 'd'],
    });
    expect(source.held).toBe(0);
  });

  it('copies only the files that are new', async () => {
    const source = node('a');
    source.write('a');
    const backup = backupOf(source);
    await backup.now();
    const first = await readdir(join(place, 'data'));
    source.write('b');
    await backup.now();
    // A process that has just started finds them, too.
    await backupOf(source).now();
    const second = await readdir(join(place, 'data'));
    expect([first.length, second.length]).toEqual([2, 4]);
    expect((await restored()).files).toEqual(['manifest-2', 'segment-1', 'segment-2']);
  });

  it('fails instead of recording a checkpoint with a damaged file', async () => {
    const source = node('a');
    source.write('a');
    const backup = backupOf(source);
    await backup.now();
    source.write('b');
    source.damaged.add('segment-2');
    await expect(backup.now()).rejects.toThrow('segment-2 is damaged');
    expect((await restored()).files).toEqual(['manifest-1', 'segment-1']);
  });

  it('is continued by the next leader without a gap', async () => {
    const a = node('a');
    const b = node('b');
    a.write('a', 'b');
    const first = backupOf(a);
    await first.now();
    a.isLeader = false;
    b.write('a', 'b', 'c', 'd');
    await backupOf(b).stop();
    await expect(first.now()).rejects.toMatchObject({ code: 'KIWI_BACKUP_NOT_LEADER' });
    expect((await restored()).entries).toEqual(['c', 'd']);
  });

  it('can be restored after a stop that comes before its first copy', async () => {
    const source = node('a');
    source.write('a');
    await backupOf(source).stop();
    expect((await restored()).files).toEqual(['manifest-1', 'segment-1']);
  });

  it('warns of a stop that comes before the cluster has an id', async () => {
    const warn = jest.fn();
    const source = node('a', '');
    const target = new DirectoryTarget(place);
    const settings = { intervalMs: 10, keepDays: 0, release: '1.0.0', wallClock: () => clockMs };
    await new Backup({ source, target, ...settings, logger: { ...silentLogger, warn } }).stop();
    expect(warn).toHaveBeenCalledWith('backup_incomplete', expect.anything());
  });

  it('does not give a piece without commands a time from before a gap', async () => {
    const source = node('a');
    source.write('a');
    await backupOf(source).now();
    source.write('b', 'c');
    source.compact(2);
    Object.assign(source, { timeOf: () => null });
    clockMs = timeOfIndex(3);
    await backupOf(source).stop();
    const { catalog } = await BackupReader.open(new DirectoryTarget(place));
    expect(catalog.log.map(({ timeMs }) => timeMs)).toEqual([1, 3].map(timeOfIndex));
  });

  it('begins again with a checkpoint when the log that it needs is gone', async () => {
    const source = node('a');
    source.write('a');
    await backupOf(source).now();
    source.write('b', 'c');
    await source.save();
    source.compact(2);
    source.write('d');
    const backup = backupOf(source);
    backup.start();
    await until(() => backup.status.checkpoints === 1);
    await backup.stop();
    expect(await restored()).toMatchObject({ entries: ['d'] });
    const reader = await BackupReader.open(new DirectoryTarget(place));
    const earlier = reader.plan(({ index }) => index === 1);
    expect(earlier?.log.at(-1)?.lastIndex).toBeUndefined();
  });

  it('succeeds on request although the node has dropped log since the last copy', async () => {
    const source = node('a');
    source.write('a');
    const backup = backupOf(source);
    await backup.now();
    source.write('b', 'c');
    await source.save();
    source.compact(2);
    expect(await backup.now()).toMatchObject({ index: 3 });
    expect((await restored()).files).toContain('manifest-3');
    expect(backup.status.lastError).toBeNull();
  });

  it('succeeds on request although the continuous copy fails meanwhile', async () => {
    const source = node('a');
    source.write('a');
    const backup = backupOf(source);
    const save = source.save.bind(source);
    jest.spyOn(source, 'save').mockImplementationOnce(async () => {
      source.write('b');
      jest.spyOn(source, 'read').mockRejectedValueOnce(new Error('the disk hiccups'));
      backup.start();
      while (backup.status.failures === 0) await pause(realClock, 1);
      await save();
    });
    expect(await backup.now()).toMatchObject({ index: 2 });
    expect(backup.status.failures).toBe(1);
    await backup.stop();
    expect((await restored()).files).toContain('manifest-2');
  });

  it('gives up a request, with the reason, if the log always outruns it', async () => {
    const source = node('a');
    source.write('a');
    const read = source.read.bind(source);
    source.read = (_, to) => read(0, to);
    await expect(backupOf(source).now()).rejects.toMatchObject({
      code: 'KIWI_BACKUP_TARGET',
      message: expect.stringContaining('last because entry 0 is compacted'),
    });
  });

  it('never mixes two clusters, or two histories of one', async () => {
    const source = node('a');
    source.write('a', 'b', 'c');
    await backupOf(source).now();
    const other = node('b', 'two');
    other.write('x');
    await expect(backupOf(other).now()).rejects.toThrow(
      `${place} holds the backup of the cluster one, and this is the cluster two. Choose an empty directory or another prefix.`,
    );
    const older = node('c');
    older.write('a', 'b');
    await expect(backupOf(older).now()).rejects.toMatchObject({ code: 'KIWI_BACKUP_FOREIGN' });
    expect((await restored()).files).toContain('segment-3');
  });

  it('reports a missing place, and continues when it is back', async () => {
    const source = node('a');
    source.write('a');
    await rename(place, `${place}.away`);
    const backup = backupOf(source);
    backup.start();
    await until(() => backup.status.failures > 0);
    clockMs += 5000;
    expect(backup.status).toMatchObject({
      isCopying: true,
      lagMs: 5000,
      lastSuccessMs: null,
      lastError: `The backup in ${place} cannot be used: there is no such directory. Create or mount it.`,
    });
    await rename(`${place}.away`, place);
    await until(() => backup.status.lastError === null && backup.status.checkpoints === 1);
    expect(backup.status.lagMs).toBe(0);
    await backup.stop();
  });

  it('keeps what is needed for any moment of the last days', async () => {
    const source = node('a');
    const backup = backupOf(source, 1);
    for (const text of ['a', 'b', 'c', 'd']) {
      source.write(text);
      await backup.now();
    }
    // The second checkpoint is the last one that is a day old.
    clockMs = timeOfIndex(2) + dayMs;
    source.write('e');
    await backup.now();
    source.write('f');
    await backup.now();
    const { catalog } = await BackupReader.open(new DirectoryTarget(place));
    expect(catalog.checkpoints.map(({ index }) => index)).toEqual([2, 3, 4, 5, 6]);
    expect(catalog.log[0]?.firstIndex).toBe(3);
    // The manifest of the first checkpoint; its segment is still in use.
    expect(await readdir(join(place, 'data'))).toHaveLength(2 * 6 - 1);
  });

  it('keeps the history when the clock is ahead by more than those days', async () => {
    const source = node('a');
    const backup = backupOf(source, 1, () => 0);
    for (const text of ['a', 'b', 'c', 'd']) {
      if (text === 'c') clockMs += 30 * dayMs;
      source.write(text);
      await backup.now();
    }
    const { catalog } = await BackupReader.open(new DirectoryTarget(place));
    expect(catalog.checkpoints.map(({ index }) => index)).toEqual([1, 2, 3, 4]);
  });
});

describe('A backup whose checkpoint failed while the clock was ahead', () => {
  it('tries again after a minute, although the clock was set back', async () => {
    const source = node('a');
    source.write('a');
    const rounds = jest.spyOn(source, 'confirmProgress').mock;
    const save = jest.spyOn(source, 'save').mockRejectedValueOnce(new Error('the disk is full'));
    let elapsedMs = 0;
    const backup = backupOf(source, 0, () => elapsedMs);
    clockMs += dayMs;
    backup.start();
    await until(() => backup.status.failures > 0);
    clockMs = clockMs - dayMs + 60_000;
    elapsedMs = 60_000;
    const lastRound = rounds.calls.length + 2;
    await until(() => rounds.calls.length >= lastRound);
    const attempts = save.mock.calls.length;
    await backup.now();
    await backup.stop();
    expect(attempts).toBe(2);
  });
});

describe('A damaged backup', () => {
  const damages: readonly [string, string, (path: string) => Promise<void>, string][] = [
    ['a changed piece of a file', 'data', flip, 'does not match its checksum'],
    ['a missing piece of a file', 'data', (path) => rm(path), 'is missing'],
    ['a changed piece of the log', 'log', flip, 'is damaged'],
    ['a shortened piece of the log', 'log', (path) => truncate(path, 30), 'is damaged'],
    ['a changed checkpoint', 'checkpoints', (path) => writeFile(path, '{'), 'is not JSON'],
  ];

  it.each(damages)('names %s', async (_, kind, damage, message) => {
    const source = node('a');
    source.write('a');
    const backup = backupOf(source);
    await backup.now();
    source.write('b');
    await backup.stop();
    const [name = ''] = (await readdir(join(place, kind))).slice(-1);
    await damage(join(place, kind, name));
    await expect(restored()).rejects.toMatchObject({
      code: 'KIWI_BACKUP_DAMAGED',
      message: expect.stringContaining(`${kind}/${name} ${message}`),
    });
  });

  it('that is empty says so', async () => {
    await expect(restored()).rejects.toThrow(`There is no backup in ${place}.`);
  });
});

async function flip(path: string): Promise<void> {
  const bytes = await readFile(path);
  const middle = bytes.length >> 1;
  bytes[middle] = (bytes[middle] ?? 0) ^ 1;
  await writeFile(path, bytes);
}
