import { mkdtemp, rm } from 'node:fs/promises';
import { tmpdir } from 'node:os';
import { join } from 'node:path';
import { afterEach, beforeEach, describe, expect, it } from '@jest/globals';
import { realClock } from '@kiwi/kernel';
import type { Clock } from '@kiwi/kernel';
import type { BackupTarget } from '../backup-target.ts';
import { BackupReader } from '../restore/backup-reader.ts';
import { shardTarget } from '../target/shard-target.ts';
import { TestNode, timeOfIndex } from '../testing/test-node.ts';
import { Backup } from './backup.ts';

type Files = Map<string, Buffer>;

let folder: string;
let files: Files;
let source: TestNode;
let target: BackupTarget;
let backup: Backup;
let beforeRequest: () => void;
/** Ends the pause between two copies. It is null during a copy. */
let resume: (() => void) | null;

function request<T>(work: () => T): Promise<T> {
  beforeRequest();
  return Promise.resolve(work());
}

/** A bucket whose content the test can replace before any request. */
const bucket: BackupTarget = {
  name: 'bucket',
  mayKeepVersions: true,
  read: (path) => request(() => files.get(path) ?? null),
  write: (path, bytes) => request(() => void files.set(path, Buffer.from(bytes))),
  list: (name) =>
    request(() =>
      [...files.keys()]
        .filter((path) => path.startsWith(`${name}/`))
        .map((path) => path.slice(name.length + 1))
        .sort(),
    ),
  remove: (path) => request(() => void files.delete(path)),
  removeUnfinished: () => Promise.resolve(),
};

const clock: Clock = {
  ...realClock,
  schedule(ms, callback) {
    if (ms < 1000) setImmediate(callback);
    else resume = callback;
    return () => {
      if (resume === callback) resume = null;
    };
  },
};

async function until(condition: () => boolean): Promise<void> {
  while (!condition()) await new Promise((resolve) => setImmediate(resolve));
}

async function copy(): Promise<void> {
  await until(() => resume !== null);
  const next = resume;
  resume = null;
  next?.();
  await until(() => resume !== null);
}

async function copyUntilHealthy(): Promise<void> {
  do await copy();
  while (backup.status.lastError !== null || !backup.status.isRestorable);
}

/** The last entry that a restore gives. */
async function restoredIndex(): Promise<number> {
  const reader = await BackupReader.open(target);
  const plan = reader.plan(() => true);
  if (plan === null) throw new Error('there is no checkpoint');
  for (const file of await reader.filesOf(plan.checkpoint))
    await reader.checkpointFile(plan.checkpoint, (name) => name === file.name);
  return plan.log.at(-1)?.lastIndex ?? plan.checkpoint.index;
}

/** The node keeps no log that is copied, so only a checkpoint can make up for a loss. */
async function writeAndCompact(): Promise<void> {
  source.write('x');
  await copyUntilHealthy();
  await source.save();
  source.compact(source.lastIndex);
}

/** Makes a backup of two writes, and returns a copy of it from before the second. */
async function begin(): Promise<Files> {
  files = new Map();
  resume = null;
  beforeRequest = () => undefined;
  source = new TestNode(await mkdtemp(join(folder, 'node-')));
  target = shardTarget(bucket, 1, 2);
  let elapsedMs = 0;
  const clocks = {
    clock,
    wallClock: () => timeOfIndex(0),
    monotonicClock: () => (elapsedMs += 60_000),
  };
  backup = new Backup({ source, target, intervalMs: 1000, keepDays: 1, release: '2', ...clocks });
  source.write('first');
  backup.start();
  await copyUntilHealthy();
  const older = new Map(files);
  await writeAndCompact();
  return older;
}

beforeEach(async () => {
  folder = await mkdtemp(join(tmpdir(), 'kiwi-continuity-'));
});
afterEach(async () => {
  backup.abandon();
  await rm(folder, { recursive: true });
});

describe.each<[string, (older: Files) => Files]>([
  ['an empty one', () => new Map()],
  ['an older copy', (older) => older],
])('A target that is exchanged for %s', (_, otherOf) => {
  it('fails at the next copy, even without writes, until a restore works', async () => {
    files = otherOf(await begin());
    await copy();
    expect(backup.status).toMatchObject({
      lastError: expect.stringContaining('was exchanged, emptied or rolled back'),
      wasExchanged: true,
    });
    await copyUntilHealthy();
    expect(await restoredIndex()).toBe(2);
    expect(files.has('backup-shards.json')).toBe(true);
  });

  it('is noticed again when the real one returns, and a stop repairs it', async () => {
    const older = await begin();
    const real = files;
    files = otherOf(older);
    await writeAndCompact();
    files = real;
    source.write('last');
    await backup.stop();
    expect([backup.status.failures, await restoredIndex()]).toEqual([2, 4]);
  });

  /** Runs a job once for each of its requests, with the other target in place from there on. */
  async function atEachRequest(span: number, job: () => Promise<unknown>): Promise<void> {
    for (let from = 0, count = Infinity; from < count; from++) {
      const other = otherOf(await begin());
      const real = files;
      count = 0;
      beforeRequest = () => {
        files = count >= from && count < from + span ? other : real;
        count++;
      };
      source.write('next');
      await job();
      beforeRequest = () => undefined;
      if (span < Infinity) files = real;
      await copyUntilHealthy();
      expect([from, await restoredIndex()]).toEqual([from, 3]);
      backup.abandon();
    }
  }

  it.each([1, 3, Infinity])('for %d requests within a copy of the log is repaired', (span) =>
    atEachRequest(span, copy),
  );

  it('for one request within a copy of a checkpoint is repaired', () =>
    atEachRequest(1, () => backup.now().catch(() => undefined)));
});

it('a late progress of a former request is no failure', async () => {
  const older = await begin();
  files.set('shard-1/progress.json', older.get('shard-1/progress.json') as Buffer);
  await copyUntilHealthy();
  expect(backup.status).toMatchObject({ failures: 0, wasExchanged: false, checkpoints: 1 });
  expect((await BackupReader.open(target)).progress?.index).toBe(2);
});
