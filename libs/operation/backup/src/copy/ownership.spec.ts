import { cp, mkdir, mkdtemp, readdir, rm } from 'node:fs/promises';
import { tmpdir } from 'node:os';
import { join } from 'node:path';
import { afterEach, beforeEach, describe, expect, it } from '@jest/globals';
import { BackupReader } from '../restore/backup-reader.ts';
import { DirectoryTarget } from '../target/directory-target.ts';
import { TestNode, timeOfIndex } from '../testing/test-node.ts';
import { Backup } from './backup.ts';

const foreign = { code: 'KIWI_BACKUP_FOREIGN' };
let folder: string;
let clockMs: number;
let original: TestNode;
let nodes = 0;

beforeEach(async () => {
  folder = await mkdtemp(join(tmpdir(), 'kiwi-ownership-'));
  await mkdir(join(folder, 'backup'));
  clockMs = timeOfIndex(0);
  original = new TestNode(join(folder, 'original'));
  original.write('shared');
});
afterEach(() => rm(folder, { recursive: true }));

const targetIn = (name = 'backup') => new DirectoryTarget(join(folder, name));
const restarted = (node: TestNode) => node.restarted(join(folder, `node-${++nodes}`));
const stored = () => readdir(join(folder, 'backup'), { recursive: true });
const endLeases = () => (clockMs += 3_600_000);

function backupOf(source: TestNode, target = targetIn()): Backup {
  const clocks = { wallClock: () => clockMs, monotonicClock: () => clockMs };
  return new Backup({ source, target, intervalMs: 1, keepDays: 0, release: '1.4.0', ...clocks });
}

async function writeAndCompact(node: TestNode, ...texts: string[]): Promise<void> {
  node.write(...texts);
  await node.save();
  node.compact(node.lastIndex);
}

/** The commands after the first checkpoint. */
async function restoredLog(): Promise<string[]> {
  const reader = await BackupReader.open(targetIn());
  const plan = reader.plan((one) => one === reader.checkpoints[0]);
  const texts = [];
  for await (const entries of reader.entries(plan?.log ?? [], plan?.checkpoint.index ?? 0))
    texts.push(...entries.map(({ data }) => Buffer.from(data).toString()));
  return texts;
}

describe('A copy of a cluster', () => {
  it('stays refused after it has compacted its log and restarted', async () => {
    const backup = backupOf(original);
    await backup.now();
    const copy = restarted(original);
    original.write('paid');
    await backup.now();
    endLeases();
    const before = await stored();
    await writeAndCompact(copy, 'staging', 'and', 'more');
    await expect(backupOf(copy).now()).rejects.toMatchObject(foreign);
    await expect(backupOf(restarted(copy)).now()).rejects.toMatchObject(foreign);
    expect(await stored()).toEqual(before);
    expect(await backup.now()).toMatchObject({ index: 2 });
  });

  it('is refused although it has reached the same term as the original', async () => {
    await backupOf(original).stop();
    const next = restarted(original);
    const copy = restarted(original);
    next.write('paid');
    await backupOf(next).stop();
    await writeAndCompact(copy, 'staging', 'more');
    await expect(backupOf(restarted(copy)).now()).rejects.toMatchObject(foreign);
  });

  it('is refused while an idle original renews its lease, and after that one stops', async () => {
    const backup = backupOf(original);
    await backup.now();
    const copy = backupOf(restarted(original));
    let refusal: unknown = null;
    const attempt = copy.now().catch((error: unknown) => (refusal = error));
    while (refusal === null) {
      original.idleMs++;
      await backup.now();
    }
    await attempt;
    expect(refusal).toMatchObject({ message: expect.stringContaining('which is running') });
    await backup.stop();
    await expect(copy.now()).rejects.toMatchObject(foreign);
  });

  it('that starts together with the original loses to whichever writes first', async () => {
    await backupOf(original).stop();
    const first = restarted(original);
    const second = restarted(original);
    await backupOf(first).stop();
    await expect(backupOf(second).now()).rejects.toMatchObject(foreign);
  });

  it('may use a target that was emptied', async () => {
    await backupOf(original).stop();
    const first = restarted(original);
    const second = backupOf(restarted(original));
    await backupOf(first).stop();
    await expect(second.now()).rejects.toMatchObject(foreign);
    await rm(join(folder, 'backup'), { recursive: true });
    await mkdir(join(folder, 'backup'));
    expect(await second.now()).toMatchObject({ index: 2 });
  });
});

describe('The cluster itself', () => {
  it('continues after an outage in which it has restarted and compacted its log', async () => {
    await backupOf(original).stop();
    await writeAndCompact(original, 'before');
    const next = restarted(original);
    await writeAndCompact(next, 'after');
    expect(await backupOf(restarted(next)).now()).toMatchObject({ index: 5 });
  });

  it('waits after a crash until its lease has ended', async () => {
    await backupOf(original).now();
    const next = restarted(original);
    let isDone = false;
    const made = backupOf(next).now();
    void made.then(() => (isDone = true));
    await new Promise((resolve) => setTimeout(resolve, 50));
    expect(isDone).toBe(false);
    endLeases();
    expect(await made).toMatchObject({ index: 2 });
  });

  it('does not wait after a failover', async () => {
    await backupOf(original).now();
    const follower = Object.assign(restarted(original), { firstTerm: 1 });
    expect(await backupOf(follower).now()).toMatchObject({ index: 2 });
  });
});

describe('Files of a copy that get into the target', () => {
  /** Both have the same term. The log of the copy lies in `backup` beside that of the original. */
  async function mixed(own: string[], others: string[]) {
    await backupOf(original).stop();
    await cp(join(folder, 'backup'), join(folder, 'other'), { recursive: true });
    const next = restarted(original);
    const copy = restarted(original);
    const backup = backupOf(next);
    next.write(...own);
    await backup.now();
    const ofCopy = backupOf(copy, targetIn('other'));
    for (const text of others) {
      copy.write(text);
      await ofCopy.stop();
    }
    await cp(join(folder, 'other/log'), join(folder, 'backup/log'), { recursive: true });
    return { next, backup };
  }

  it('are noticed by the original if they lie beyond its log', async () => {
    const { backup } = await mixed(['paid'], ['one', 'two']);
    await expect(backup.now()).rejects.toMatchObject(foreign);
    expect(backup.status.lastError).toContain('holds another history');
  });

  it('are not restored in place of those of the original, even if they reach further', async () => {
    await backupOf(original).stop();
    await cp(join(folder, 'backup'), join(folder, 'other'), { recursive: true });
    const next = restarted(original);
    const copy = restarted(original);
    next.write('paid');
    await backupOf(next).stop();
    copy.write('one', 'two');
    await backupOf(copy, targetIn('other')).stop();
    await cp(join(folder, 'other/log'), join(folder, 'backup/log'), { recursive: true });
    await expect(restoredLog()).rejects.toThrow('belongs to another history');
  });

  it('are never restored together with those of the original', async () => {
    await mixed(['paid', 'shipped'], ['one', 'two', 'three']);
    await expect(restoredLog()).rejects.toThrow('belongs to another history');
  });
});
