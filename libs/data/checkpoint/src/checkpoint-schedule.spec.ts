import { describe, expect, it } from '@jest/globals';
import { inMemory, Keyspace } from '@kiwi/keyspace';
import type { DiskStore } from '@kiwi/keyspace';
import { MemoryRuns } from '@kiwi/keyspace/testing';
import { CheckpointSchedule } from './checkpoint-schedule.ts';

const mebibyte = 1024 * 1024;

/** The schedule of a node whose checkpoint has 8,000 MiB. */
function setUp(memoryBytes: number | null) {
  const keyspace = new Keyspace();
  keyspace.diskSettings = { ...inMemory, memoryBytes };
  keyspace.settle();
  const world = { nowMs: 0, sparsePages: [] as string[], rewriteBytes: 0 };
  const empty = new Uint8Array();
  const files = {
    current: { bytes: 8000 * mebibyte, pages: 1, meta: empty, header: empty },
    pagesToRewrite(bytesMax: number) {
      world.rewriteBytes = bytesMax;
      return world.sparsePages;
    },
  };
  const schedule = new CheckpointSchedule(keyspace, files, () => world.nowMs);
  const runs = new MemoryRuns();
  const save = async (writtenBytes = 0): Promise<void> => {
    await runs.save(keyspace);
    schedule.saved(writtenBytes);
  };
  return { keyspace, schedule, world, save };
}

describe('checkpoints of data in memory', () => {
  it('are rarer, and rewrite more, the larger the data are', () => {
    const { schedule, world } = setUp(null);
    expect(schedule.logBytes(mebibyte)).toBe(10_000 * mebibyte);
    world.sparsePages = ['page'];
    schedule.saved(0);
    expect(world.rewriteBytes).toBe(1000 * mebibyte);
    world.nowMs += 60_000;
    expect(schedule.isDue).toBe(false);
  });

  it('are too large for a peer from a mass deletion until one that began after it is saved', () => {
    const { keyspace, schedule } = setUp(null);
    keyspace.databases[0]?.put('key', 'x'.repeat(6 * mebibyte));
    schedule.logBytes(mebibyte);
    expect(schedule.hasShrunk).toBe(false);
    schedule.saveBegun();
    keyspace.flushAll();
    expect(schedule.hasShrunk).toBe(true);
    schedule.saved(0);
    schedule.saveBegun();
    expect(schedule.hasShrunk).toBe(true);
    schedule.saved(0);
    expect(schedule.hasShrunk).toBe(false);
  });

  it('are too large for a peer if the log deletes what a restart has loaded', () => {
    const { keyspace, schedule } = setUp(null);
    keyspace.databases[0]?.put('key', 'x'.repeat(6 * mebibyte));
    schedule.loaded();
    keyspace.flushAll();
    expect(schedule.hasShrunk).toBe(true);
  });

  it('come sooner while writes pause, but not before the configured amount of log', () => {
    const { keyspace, schedule, world } = setUp(null);
    const logAfterWrite = (pauseMs: number, configured = mebibyte): number => {
      keyspace.databases[0]?.put('key', 'value');
      schedule.logBytes(configured);
      world.nowMs += pauseMs;
      return schedule.logBytes(configured) / mebibyte;
    };
    expect([2000, 1999, 1999].map((ms) => logAfterWrite(ms))).toEqual([1000, 10_000, 10_000]);
    expect(logAfterWrite(2000, 3000 * mebibyte)).toBe(3000);
  });
});

describe('the apply time that makes a checkpoint due', () => {
  const logBytes = 64 * mebibyte;

  it('is about a second, or far more than the last checkpoint has worked', () => {
    const { schedule } = setUp(null);
    const after = (workMs: number): number => {
      schedule.saved(0, workMs);
      return schedule.replayMs(0, logBytes);
    };
    expect([0, 5_000, 10].map(after)).toEqual([1000, 100_000, 1000]);
  });

  it('is never reached by commands that take 2 µs for 45 bytes, as SET does', () => {
    const { schedule } = setUp(null);
    for (const commands of [1e3, 1e6, 1e9]) {
      expect(schedule.replayMs(45 * commands, logBytes)).toBeGreaterThan(0.002 * commands);
    }
  });

  it('rises with a larger log_bytes, and does not fall with a smaller one', () => {
    const { schedule } = setUp(null);
    expect([4 * logBytes, 1024].map((bytes) => schedule.replayMs(0, bytes))).toEqual([4000, 1000]);
  });
});

describe('checkpoints of data on disk', () => {
  it('do not depend on the size of the data', async () => {
    const { schedule, world, save } = setUp(0);
    expect(schedule.logBytes(mebibyte)).toBe(mebibyte);
    await save(100 * mebibyte);
    expect(world.rewriteBytes).toBe(50 * mebibyte);
  });

  it('are due after the move to disk, and when changes fill their share of the budget', async () => {
    const { keyspace, schedule, save } = setUp(8 * mebibyte);
    const write = (from: number, to: number): void => {
      for (let i = from; i < to; i++)
        keyspace.databases[0]?.putKeepingTtl(`key ${i}`, 'x'.repeat(1000));
      keyspace.settle();
    };
    expect(schedule.isDue).toBe(true);
    await save();
    write(0, 100);
    expect(schedule.isDue).toBe(false);
    write(100, 1100);
    expect(schedule.isDue).toBe(true);
    await save();
    expect(schedule.isDue).toBe(false);
  });

  it('wait while the keys move to disk', () => {
    const { keyspace, schedule } = setUp(null);
    for (let i = 0; i < 100; i++) keyspace.databases[0]?.put(`key ${i}`, 'value');
    keyspace.diskSettings = { ...inMemory, memoryBytes: 0, movedPerStep: 60 };
    keyspace.settle();
    expect([schedule.isDue, schedule.logBytes(mebibyte) > 1e15]).toEqual([false, true]);
    keyspace.tidy();
    expect([schedule.isDue, schedule.logBytes(mebibyte)]).toEqual([true, mebibyte]);
  });

  it('are due after many writes to keys from disk, but not after reads or hot writes', async () => {
    const { keyspace, schedule, save } = setUp(1024 * mebibyte);
    const { statistics } = keyspace.disk as DiskStore;
    const write = (): void => {
      for (let i = 0; i < 40_000; i++) keyspace.databases[0]?.put('key', 'value');
    };
    await save();
    write();
    expect(schedule.isDue).toBe(false);
    statistics.loadedKeys += 40_000;
    expect(schedule.isDue).toBe(true);
    await save();
    write();
    expect(schedule.isDue).toBe(false);
    await save();
    statistics.loadedKeys += 40_000;
    expect(schedule.isDue).toBe(false);
  });

  it('are due after a pause when deletions have freed much', async () => {
    const { keyspace, schedule, world, save } = setUp(64 * mebibyte);
    const keys = Array.from({ length: 200 }, (_, i) => `key ${i}`);
    for (const key of keys) keyspace.databases[0]?.put(key, 'x'.repeat(16_000));
    await save();
    world.nowMs += 2000;
    const isDueAfter = (deleted: number): boolean => {
      for (const key of keys.splice(0, deleted)) keyspace.databases[0]?.delete(key);
      return schedule.isDue;
    };
    expect([isDueAfter(10), isDueAfter(90)]).toEqual([false, true]);
  });

  it('go on with pauses on an idle node, until no file is mostly dead', async () => {
    const { schedule, world, save } = setUp(0);
    world.sparsePages = ['page'];
    await save();
    expect(schedule.isDue).toBe(false);
    world.nowMs += 2000;
    expect(schedule.isDue).toBe(true);
    world.sparsePages = [];
    await save();
    world.nowMs += 60_000;
    expect(schedule.isDue).toBe(false);
  });
});
