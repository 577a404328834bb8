import { describe, expect, it } from '@jest/globals';
import { readText } from '@kiwi/data-directory';
import type { Disk } from '@kiwi/data-directory';
import { silentLogger } from '@kiwi/kernel';
import { SeededRandom } from '@kiwi/kernel/testing';
import { EventLoop } from '../time/event-loop.ts';
import { Scheduler } from '../time/scheduler.ts';
import { SimulatedDisk } from './simulated-disk.ts';

type Work<T> = (disk: Disk, device: SimulatedDisk) => Promise<T>;

/** Runs a process, kills it, and returns what the next one finds. */
function afterCrash<T>(
  seed: number,
  crash: 'kill' | 'power loss',
  work: Work<unknown>,
  look: Work<T>,
): Promise<T> {
  const scheduler = new Scheduler();
  const device = new SimulatedDisk(scheduler, new SeededRandom(seed));
  return scheduler.run(async () => {
    const loop = new EventLoop(scheduler);
    await work(device.attach(loop), device);
    loop.end();
    if (crash === 'power loss') device.losePower();
    return look(device.attach(new EventLoop(scheduler)), device);
  });
}

/** The contents that `/file` can have after the work and a power loss. */
async function outcomesOf(work: Work<unknown>): Promise<Set<string | null>> {
  const outcomes = new Set<string | null>();
  for (let seed = 1; seed <= 40; seed++) {
    outcomes.add(await afterCrash(seed, 'power loss', work, (disk) => readText(disk, '/file')));
  }
  return outcomes;
}

const sector = (letter: string): string => letter.repeat(512);

async function createSynced(disk: Disk) {
  const file = await disk.create('/file');
  await file.write(Buffer.from(sector('a')));
  await file.sync();
  return file;
}

describe('a simulated disk', () => {
  it('keeps what a killed process has written without a sync', async () => {
    const write: Work<void> = async (disk) =>
      (await disk.create('/file')).write(Buffer.from('text'));
    expect(await afterCrash(1, 'kill', write, (disk) => readText(disk, '/file'))).toBe('text');
  });

  it('may lose the name of a synced file, unless its directory was synced', async () => {
    expect(await outcomesOf(createSynced)).toEqual(new Set([null, sector('a')]));
    const withName: Work<void> = (disk) => createSynced(disk).then(() => disk.syncDirectory('/'));
    expect(await outcomesOf(withName)).toEqual(new Set([sector('a')]));
  });

  it('keeps all, none or single sectors of a write that was not synced', async () => {
    const outcomes = await outcomesOf(async (disk) => {
      const file = await createSynced(disk);
      await disk.syncDirectory('/');
      await file.write(Buffer.from(sector('b') + sector('c')));
    });
    const wanted = ['a', 'abc', 'a\0c'].map((letters) => [...letters].map(sector).join(''));
    expect([...outcomes]).toEqual(expect.arrayContaining(wanted));
    for (const outcome of outcomes) expect(outcome?.slice(0, 512)).toBe(sector('a'));
  });

  it('shows the data of a failed sync until the power fails, whatever is synced later', async () => {
    const outcomes = await outcomesOf(async (disk, device) => {
      const file = await createSynced(disk);
      await disk.syncDirectory('/');
      await file.write(Buffer.from(sector('b')));
      const heal = device.intercept(() => true);
      await expect(file.sync()).rejects.toMatchObject({ code: 'EIO' });
      heal();
      await file.sync();
      expect(await readText(disk, '/file')).toBe(sector('a') + sector('b'));
    });
    expect(outcomes).toEqual(new Set([sector('a') + sector('\0')]));
  });

  it('writes what fits on a full disk, and reports no space', async () => {
    const fill: Work<void> = async (disk, device) => {
      device.fill(100);
      await expect(createSynced(disk)).rejects.toMatchObject({ code: 'ENOSPC' });
      expect(disk.space('/')?.usedBytes).toBe(disk.space('/')?.bytes);
    };
    expect(await afterCrash(1, 'kill', fill, (disk) => disk.size('/file'))).toBe(100);
  });

  it('holds a real log, which is locked until its process ends', async () => {
    const options = {
      directory: '/log',
      engine: 'segments',
      logger: silentLogger,
      wallClock: () => 1,
    } as const;
    const hardState = { term: 3, votedFor: '2', commitIndex: 0 };
    const vote: Work<void> = async (disk) => {
      const log = await disk.logStorage(options);
      await log.open();
      await log.write({ hardState, reset: null, truncateFrom: null, entries: [] });
      const second = await disk.logStorage(options);
      await expect(second.open()).rejects.toMatchObject({ code: 'KIWI_STORAGE_LOCKED' });
    };
    const stored = await afterCrash(1, 'power loss', vote, async (disk) =>
      (await disk.logStorage(options)).open(),
    );
    expect(stored.hardState).toEqual(hardState);
  });
});

describe('the read faults of a simulated disk', () => {
  const segment = '/data/checkpoint/segment-000000000001.seg';
  const manifest = '/data/checkpoint/manifest-000000000001';
  const content = Buffer.alloc(5000, 'a');

  async function createFiles(disk: Disk): Promise<void> {
    await disk.createDirectory('/data/checkpoint');
    for (const path of [segment, manifest]) await disk.replaceFile(path, content);
  }

  it('fail both kinds of reads of one kind of file until they end', async () => {
    await afterCrash(1, 'kill', createFiles, async (disk, device) => {
      const file = disk.openSync?.(segment);
      const target = Buffer.alloc(3);
      const end = device.failReads('checkpoint-segment');
      expect(() => file?.readSync(target, 0)).toThrow('EIO');
      await expect(file?.read(target, 0)).rejects.toThrow('EIO');
      expect(await disk.readFile(manifest)).toEqual(content);
      end();
      expect(file?.readSync(target, 4998)).toBe(2);
    });
  });

  it('flip one bit of one kind of file, which stays flipped after a power loss', async () => {
    for (let seed = 1; seed <= 10; seed++) {
      let seen: Buffer = content;
      const flip: Work<void> = async (disk, device) => {
        await createFiles(disk);
        expect(device.flipBit('log')).toBeNull();
        const flipped = device.flipBit('checkpoint-segment');
        seen = await disk.readFile(segment);
        const changed = [...seen.keys()].filter((offset) => seen[offset] !== content[offset]);
        expect(changed.map((offset) => ({ path: segment, offset }))).toEqual([flipped]);
      };
      const found = await afterCrash(seed, 'power loss', flip, (disk) => disk.readFile(segment));
      expect(found.equals(seen)).toBe(true);
    }
  });
});
