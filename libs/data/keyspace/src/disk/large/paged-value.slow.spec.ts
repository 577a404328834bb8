import { describe, expect, it } from '@jest/globals';
import { HashValue, ListValue, streamIdMax, streamIdMin, StreamValue } from '@kiwi/datatypes';
import { PageMiss } from '@kiwi/runs';
import type { Database } from '../../database.ts';
import { Keyspace } from '../../keyspace.ts';
import { revision } from '../../revision.ts';
import { MemoryRuns } from '../../testing/memory-runs.ts';
import { inMemory } from '../disk-settings.ts';
import type { DiskStore } from '../disk-store.ts';

const budget = 2_000_000;
const count = 20_000;
const element = (i: number) => String(i).padEnd(400, '.');
const id = (ms: number) => ({ ms, seq: 0 });

class Node {
  readonly keyspace = new Keyspace();
  readonly runs = new MemoryRuns();

  constructor(memoryBytes = budget) {
    this.keyspace.diskSettings = { ...inMemory, memoryBytes };
    this.keyspace.settle();
  }

  get db(): Database {
    return this.keyspace.databases[0] as Database;
  }

  get disk(): DiskStore {
    return this.keyspace.disk as DiskStore;
  }

  get list(): ListValue {
    return this.db.lookupForWrite('list') as ListValue;
  }

  get stream(): StreamValue {
    return this.db.lookupForWrite('stream') as StreamValue;
  }

  get residentBytes(): number {
    return this.db.contents.memory.allocatedBytes + this.disk.recordBytes;
  }

  /** Fills a key with four times the budget, and restarts. */
  async fill(key: 'list' | 'stream'): Promise<this> {
    this.db.put(key, key === 'list' ? new ListValue() : new StreamValue());
    for (let i = 1; i <= count; i++) {
      if (key === 'list') this.list.pushLast(element(i));
      else this.stream.append(id(i), ['f', element(i)], 0);
      if (i % 100 !== 0) continue;
      this.keyspace.settle();
      if (this.disk.backlog > 1) await this.runs.save(this.keyspace);
      expect(this.residentBytes).toBeLessThan(budget);
    }
    return this.restart();
  }

  async restart(): Promise<this> {
    await this.runs.save(this.keyspace);
    this.runs.loadInto(this.keyspace);
    return this;
  }

  /** The number of leaves that an entry of the log loads. */
  leavesLoadedBy(entry: () => unknown): number {
    const before = this.disk.paging.loadedLeaves;
    entry();
    this.keyspace.settle();
    return this.disk.paging.loadedLeaves - before;
  }

  /** The elements that differ from those that begin with this number. */
  wrongElements(list: ListValue, first: number): number {
    let next = first;
    let wrong = 0;
    list.forRange(0, list.size, (found) => (wrong += Number(found !== element(next++))));
    return wrong;
  }
}

describe('a list or stream that is larger than the budget', () => {
  it('counts in full for maxmemory, and opens without reading its leaves', async () => {
    const node = await new Node().fill('list');
    expect(node.keyspace.contentBytes).toBeGreaterThan(4 * budget);
    expect(node.leavesLoadedBy(() => expect(node.list.size).toBe(count))).toBe(0);
    expect(node.disk.records.statistics.bytesRead).toBeLessThan(budget / 10);
    expect(node.leavesLoadedBy(() => expect(node.list.get(7000)).toBe(element(7001)))).toBe(1);
    expect(node.leavesLoadedBy(() => node.list.set(9000, 'new'))).toBe(1);
    expect((await node.restart()).list.get(9000)).toBe('new');
  });

  it('trims and deletes leaves unread, and pops read each leaf once', async () => {
    const node = await new Node().fill('list');
    expect(node.leavesLoadedBy(() => node.list.removeRange(0, 9990))).toBeLessThanOrEqual(2);
    const parts = node.list.partCount;
    const popped = node.leavesLoadedBy(() => {
      for (let i = 0; i < 5000; i++) node.list.popFirst();
    });
    expect(popped).toBeLessThanOrEqual(parts - node.list.partCount + 1);
    await node.restart();
    expect([node.list.size, node.wrongElements(node.list, 14_991)]).toEqual([5010, 0]);
    expect(node.leavesLoadedBy(() => node.db.delete('list'))).toBe(0);
  });

  it('stays within the budget during a walk', async () => {
    const node = await new Node().fill('list');
    let peak = 0;
    node.list.forRange(0, count, () => (peak = Math.max(peak, node.residentBytes)));
    expect(peak).toBeLessThan(budget);
  });

  it('survives a move to another database, whose source is flushed at once', async () => {
    const node = await new Node().fill('list');
    node.list.set(0, element(1));
    node.keyspace.databases[1]?.put('list', node.db.take('list') ?? '');
    node.db.put('other', 1);
    node.db.clear();
    node.keyspace.swap(0, 1);
    expect(node.wrongElements(node.list, 1)).toBe(0);
    await node.restart();
    expect([node.list.size, node.wrongElements(node.list, 1)]).toEqual([count, 0]);
  });

  it('is intact after a failed read, and after one that must not block', async () => {
    const node = await new Node().fill('list');
    const { list } = node;
    node.runs.pages.fails = () => true;
    expect(() => list.popFirst()).toThrow('failed');
    expect(() => list.insert(5000, 'new')).toThrow('failed');
    node.runs.pages.fails = () => false;
    node.disk.records.isBlocking = false;
    await expect(async () => list.get(12_000)).rejects.toBeInstanceOf(PageMiss);
    node.disk.records.isBlocking = true;
    expect([list.size, node.wrongElements(list, 1)]).toEqual([count, 0]);
  });

  it('finds, adds and trims the entries of a stream with few reads', async () => {
    const node = await new Node().fill('stream');
    expect(node.leavesLoadedBy(() => node.stream.createGroup('g', id(5), null))).toBe(1);
    expect(node.leavesLoadedBy(() => expect(node.stream.has(id(7000))).toBe(true))).toBe(1);
    expect(node.leavesLoadedBy(() => node.stream.append(id(count + 1), ['f', 'v'], 0))).toBe(1);
    const exact = { isApproximate: false, limit: 0 };
    expect(node.leavesLoadedBy(() => node.stream.trimToLength(5001, exact))).toBe(1);
    const { stream } = await node.restart();
    const cursor = stream.entries(streamIdMin, streamIdMax);
    expect([cursor.countUpTo(Infinity), cursor.next(), cursor.fields()]).toEqual([
      5001,
      true,
      ['f', element(15_001)],
    ]);
    expect([stream.lastId, stream.group('g')?.lastId]).toEqual([id(count + 1), id(5)]);
  });
});

describe('a value that moves as a whole and exceeds the budget', () => {
  it('stays in memory while it is in use, and no longer', () => {
    const { db, keyspace } = new Node(1_000_000);
    keyspace.revision = revision.third;
    const hash = new HashValue();
    for (let i = 0; i < 5000; i++) hash.set(`field ${i}`, element(i));
    db.put('hash', hash);
    keyspace.settle();
    const loaded = db.lookup('hash');
    for (let tick = 0; tick < 300; tick++) {
      keyspace.tidy();
      expect(db.lookup('hash') === loaded).toBe(true);
    }
    for (let tick = 0; tick < 300; tick++) keyspace.tidy();
    expect(db.isInMemory('hash')).toBe(false);
  });
});
