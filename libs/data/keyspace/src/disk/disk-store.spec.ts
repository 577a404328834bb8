import { describe, expect, it } from '@jest/globals';
import { HashValue } from '@kiwi/datatypes';
import type { ReadonlyHashValue } from '@kiwi/datatypes';
import type { Database } from '../database.ts';
import { Keyspace } from '../keyspace.ts';
import { revision } from '../revision.ts';
import { MemoryRuns } from '../testing/memory-runs.ts';
import { inMemory } from './disk-settings.ts';
import type { DiskStore } from './disk-store.ts';

const value = 'v'.repeat(200);

function start(memoryBytes: number) {
  const keyspace = new Keyspace();
  keyspace.diskSettings = { ...inMemory, memoryBytes };
  keyspace.settle();
  const db = keyspace.databases[0] as Database;
  return { keyspace, db, disk: keyspace.disk as DiskStore, runs: new MemoryRuns() };
}

describe('a keyspace on disk', () => {
  it('stays within its budget, and keeps the keys that are in use', async () => {
    const { keyspace, db, disk, runs } = start(2_000_000);
    const hot = Array.from({ length: 500 }, (_, i) => `{${i % 50}}${i}`);
    for (let i = 0; i < 40_000; i++) {
      db.put(`{${i % 50}}${i}`, value);
      db.lookup(hot[i % hot.length] as string);
      if (i % 100 === 0) keyspace.settle();
      if (disk.backlog > 1) await runs.save(keyspace);
    }
    expect(db.contents.memory.allocatedBytes + disk.recordBytes).toBeLessThan(2_100_000);
    expect(keyspace.contentBytes).toBeGreaterThan(8_000_000);
    expect(hot.filter((key) => !db.isInMemory(key))).toEqual([]);
    expect([db.size, db.isInMemory('{0}5000'), db.lookup('{0}5000')]).toEqual([
      40_000,
      false,
      value,
    ]);
  });

  it('renames, expires and deletes a large value without copying it', async () => {
    const { keyspace, db, disk, runs } = start(0);
    const hash = new HashValue();
    for (let i = 0; i < 5000; i++) hash.set(`field ${i}`, value);
    db.put('large', hash);
    await runs.save(keyspace);
    const { bytesRead, bytesChanged } = disk.records.statistics;
    db.setDeadline('large', 1000);
    keyspace.settle();
    expect([db.has('large'), db.deadline('large')]).toEqual([true, 1000]);
    expect(disk.records.statistics.bytesRead - bytesRead).toBeLessThan(20_000);
    db.put('renamed', db.take('large') ?? '');
    keyspace.settle();
    expect((db.lookup('renamed') as ReadonlyHashValue).size).toBe(5000);
    db.delete('renamed');
    keyspace.settle();
    expect(disk.records.statistics.bytesChanged - bytesChanged).toBeLessThan(20_000);
  });

  it.each<[string, number, (db: Database, key: string) => unknown]>([
    ['deleted', 16_000, (db, key) => db.delete(key)],
    ['deleted with their parts', 200_000, (db, key) => db.delete(key)],
    ['overwritten with short ones', 16_000, (db, key) => db.put(key, 'short')],
    ['expired', 16_000, (db, key) => db.setDeadline(key, 0)],
  ])('frees the space of a few large values that are %s', async (_, bytes, remove) => {
    const { keyspace, db, disk, runs } = start(64_000_000);
    const keys = Array.from({ length: 8_000_000 / bytes }, (_, i) => `large${i}`);
    for (let i = 0; i < 5000; i++) db.put(`small${i}`, i < 120 ? 'x'.repeat(17_000) : 1);
    for (const key of keys) db.put(key, 'x'.repeat(bytes));
    await runs.save(keyspace);
    for (const key of keys) remove(db, key);
    keyspace.expireDue(keys.length);
    keyspace.settle();
    expect(disk.records.freedBytes).toBeGreaterThan(6_000_000);
    await runs.save(keyspace);
    expect(disk.records.statistics.storedBytes).toBeLessThan(2_500_000);
    expect(disk.records.freedBytes).toBe(0);
  });

  it('adds up dead bytes across checkpoints and restarts', async () => {
    const { keyspace, db, runs } = start(64_000_000);
    for (let i = 0; i < 5000; i++) db.put(`key${i}`, i < 100 ? 'x'.repeat(16_000) : 1);
    await runs.save(keyspace);
    for (let i = 0; i < 100; i++) {
      db.delete(`key${i}`);
      if (i % 5 < 4) continue;
      await runs.save(keyspace);
      runs.loadInto(keyspace);
    }
    expect(keyspace.disk?.records.statistics.storedBytes).toBeLessThan(200_000);
  });

  it('merges nothing for keys that come and go between two checkpoints', async () => {
    const { keyspace, db, disk, runs } = start(64_000_000);
    for (let i = 0; i < 5000; i++) db.put(`key${i}`, value);
    await runs.save(keyspace);
    for (let i = 0; i < 1000; i++) {
      if (i % 2 === 0) db.put('job', 'x'.repeat(16_000));
      else db.delete('job');
      keyspace.settle();
    }
    await runs.save(keyspace);
    expect(disk.records.statistics.merges).toBe(0);
    keyspace.flushAll();
    expect(disk.records.freedBytes).toBeGreaterThan(1_000_000);
  });

  it('knows its largest value of a type without loading it, also after a restart', async () => {
    const { keyspace, runs } = start(0);
    keyspace.databases[0]?.put('smaller', 'x'.repeat(9_000_000));
    keyspace.databases[3]?.put('larger', 'x'.repeat(10_000_000));
    await runs.save(keyspace);
    runs.loadInto(keyspace);
    const disk = keyspace.disk as DiskStore;
    expect(disk.largestBytes('string') / 1e6).toBeCloseTo(10);
    expect(disk.largestBytes('ReJSON-RL')).toBe(0);
    expect(disk.records.statistics.bytesRead).toBeLessThan(1_000_000);
    keyspace.databases[3]?.delete('larger');
    expect(disk.largestBytes('string') / 1e6).toBeCloseTo(9);
  });

  it('drops large values for the next, even if their keys are in memory', () => {
    const { keyspace, db } = start(1_000_000);
    const keys = Array.from({ length: 40 }, (_, i) => `key${i}`);
    for (const key of keys) db.put(key, key.padEnd(100_000));
    keyspace.settle();
    for (const key of keys) db.has(key);
    for (const key of keys) expect(db.lookup(key)).toBe(key.padEnd(100_000));
    expect(keyspace.heapBytes).toBeLessThan(1_000_000);
  });

  it('trims the other databases while a busy value fills one', () => {
    const { keyspace, db } = start(2_000_000);
    const other = keyspace.databases[1] as Database;
    db.put('busy', 'x'.repeat(3_000_000));
    db.put('hot', value);
    for (let i = 0; i < 250; i++) {
      other.put(`key${i}`, 'x'.repeat(10_000));
      db.lookup('busy');
      db.lookup('hot');
      keyspace.settle();
    }
    expect([db.isInMemory('busy'), db.isInMemory('hot')]).toEqual([true, true]);
    expect(other.contents.memory.allocatedBytes).toBeLessThan(1_000_000);
  });

  it('throws instead of answering while its disk fails, and answers afterwards', async () => {
    const { keyspace, db, runs } = start(0);
    db.put('key', value);
    await runs.save(keyspace);
    runs.loadInto(keyspace);
    runs.pages.fails = () => true;
    expect(() => db.lookup('key')).toThrow('failed');
    expect(() => db.put('key', 'other')).toThrow('failed');
    runs.pages.fails = () => false;
    expect([db.lookup('key'), db.size]).toEqual([value, 1]);
  });

  it('waits for the third revision, whose orders do not depend on memory', () => {
    const keyspace = new Keyspace();
    keyspace.revision = revision.second;
    keyspace.diskSettings = { ...inMemory, memoryBytes: 0 };
    keyspace.databases[0]?.put('key', value);
    keyspace.settle();
    expect(keyspace.disk).toBeNull();
    keyspace.revision = revision.third;
    keyspace.settle();
    expect(keyspace.databases[0]?.isInMemory('key')).toBe(false);
    expect(keyspace.databases[0]?.lookup('key')).toBe(value);
  });
});
