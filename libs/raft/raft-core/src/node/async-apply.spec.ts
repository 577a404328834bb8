import { afterEach, describe, expect, it } from '@jest/globals';
import { SeededRandom } from '@kiwi/kernel/testing';
import type { Entry } from '../core/types.ts';
import { MemorySnapshotStore } from '../memory/memory-snapshot-store.ts';
import { clusterPerSpec } from './testing/cluster-per-spec.ts';
import { FailingStorage } from './testing/test-storages.ts';

const { createCluster } = clusterPerSpec(afterEach);
const one = Uint8Array.of(1);

/** Counts entries. Each call takes time, in which `value` is NaN. */
class SlowCounter {
  value = 0;
  index = 0;
  restores = 0;
  fault: Error | null = null;
  readonly #pause: () => Promise<void>;

  constructor(pause: () => Promise<void>) {
    this.#pause = pause;
  }

  async apply(entries: readonly Entry[]): Promise<number[]> {
    const before = this.value;
    await this.#change(before + entries.length);
    this.index = entries.at(-1)?.index ?? 0;
    return entries.map((_, i) => before + i + 1);
  }

  async *snapshot(): AsyncGenerator<Uint8Array> {
    await this.#pause();
    yield Buffer.from(`${this.index} ${this.value}`);
  }

  async restore(pieces: AsyncIterable<Uint8Array>): Promise<void> {
    this.restores++;
    for await (const piece of pieces) {
      const [index = 0, value = 0] = Buffer.from(piece).toString().split(' ').map(Number);
      this.index = index;
      await this.#change(value);
    }
  }

  async #change(value: number): Promise<void> {
    this.value = NaN;
    await this.#pause();
    if (this.fault !== null) throw this.fault;
    this.value = value;
  }
}

function counters(size: number, place: string, { logBytes = 1e9, seed = 1 } = {}) {
  const random = new SeededRandom(seed);
  const c = createCluster(size, { random, storageRetryMs: 1 });
  const runs = new Map<
    string,
    { machine: SlowCounter; store: MemorySnapshotStore; storage: FailingStorage }
  >();
  async function start(id: string) {
    const before = runs.get(id);
    const machine = new SlowCounter(() => c.clock.sleep(random.integer(5, 15)));
    if (place === 'on disk') {
      const { value, index } = before?.machine ?? machine;
      Object.assign(machine, { value, index, readAppliedIndex: async () => index });
    }
    const store = new MemorySnapshotStore(machine, before?.store);
    const storage = before?.storage ?? new FailingStorage(c.clock);
    runs.set(id, { machine, store, storage });
    const snapshots = { store, logBytes, trailingBytes: 0 };
    const members = id === 'new' ? [] : c.members;
    const { node } = await c.wait(
      c.startNode(id, { members, stateMachine: machine, storage, snapshots }),
    );
    return { node, machine, storage };
  }
  async function restart(id: string) {
    await c.wait(c.stopNode(id));
    return start(id);
  }
  async function add(count: number) {
    const { node } = await c.leader();
    return c.wait(Promise.all(Array.from({ length: count }, () => node.propose(one))));
  }
  async function read(id: string) {
    await c.leader();
    return c.wait(c.get(id).node.read(() => runs.get(id)?.machine.value));
  }
  return { c, random, start, restart, add, read };
}

describe.each(['in memory', 'on disk'])('An asynchronous state machine %s', (place) => {
  it.each([1, 2, 3])(
    'applies each entry once among restarts and snapshots (seed %d)',
    async (seed) => {
      const { c, random, start, restart, add, read } = counters(3, place, { logBytes: 500, seed });
      for (const { id } of c.members) await start(id);
      for (let total = 6; total <= 120; total += 6) {
        const { id } = random.pick(c.members);
        await add(3);
        if (random.chance(0.5)) await c.wait(c.stopNode(id));
        expect((await add(3)).at(-1)).toMatchObject({ result: total });
        await restart(id);
      }
      for (const { id } of c.members) {
        expect(await read(id)).toBe(120);
        expect(c.get(id).node.status.firstIndex).toBeGreaterThan(100);
      }
      await c.wait(c.stop());
    },
  );

  it('is read and saved between two calls, although it is never idle', async () => {
    const { c, start, restart, read } = counters(1, place);
    const { node, machine } = await start('a');
    await c.leader();
    const asked: Promise<number>[] = [];
    for (let i = 0; i < 64; i++) {
      node.offer([one]);
      await c.clock.advance(2);
      asked.push(i === 20 ? node.snapshot() : node.read(() => machine.value));
    }
    expect(node.status.snapshotIndex).toBeGreaterThan(0);
    expect((await c.wait(Promise.all(asked))).filter(Number.isNaN)).toEqual([]);
    await restart('a');
    expect(await read('a')).toBe(64);
  });

  it.each([null, new Error('broken')])(
    'ends its call before a suspended node resumes (%s)',
    async (fault) => {
      const { c, start, add, read } = counters(1, place);
      const { node, machine, storage } = await start('a');
      await add(1);
      node.offer([one]);
      await c.clock.until(() => Number.isNaN(machine.value));
      machine.fault = fault;
      storage.fault = new Error('full');
      node.on('suspended', () => (storage.fault = null));
      node.offer([one]);
      await c.clock.advance(100);
      if (fault === null) expect(await read('a')).toBe(2);
      else await expect(node.readIndex()).rejects.toThrow('broken');
    },
  );
});

describe('A state on disk', () => {
  it('stays when it is newer than the snapshot, and is restored when it was lost', async () => {
    const { c, start, restart, add, read } = counters(1, 'on disk');
    const { node } = await start('a');
    await add(10);
    await c.wait(node.snapshot());
    await add(10);
    const { machine } = await restart('a');
    expect([await read('a'), machine.restores]).toEqual([20, 0]);
    Object.assign(machine, { value: 0, index: 0 });
    await restart('a');
    expect(await read('a')).toBe(20);
  });

  it('gets no entry before it is durable in the own log', async () => {
    const { c, start, add, read } = counters(3, 'on disk');
    for (const id of ['a', 'b']) await start(id);
    const { node, machine, storage } = await start('c');
    await add(1);
    if (node.role === 'leader') await c.wait(node.transferLeadership());
    await read('c');
    storage.delayMs = 500;
    await add(1);
    await c.clock.advance(200);
    expect(node.status.commitIndex).toBeGreaterThan(machine.index);
    expect([machine.value, await read('c')]).toEqual([1, 2]);
    await c.wait(c.stop());
  });

  async function joining() {
    const all = counters(1, 'on disk');
    const { node } = await all.start('a');
    await all.add(10);
    await all.c.wait(node.snapshot());
    const joiner = await all.start('new');
    return { ...all, ...joiner, join: () => node.addLearner({ id: 'new', address: 'new' }) };
  }

  it('is restored again if a restore ended halfway', async () => {
    const { c, node, machine, join, restart, read } = await joining();
    machine.fault = new Error('power cut');
    await c.wait(join());
    await c.clock.until(() => node.status.failed !== null);
    await expect(node.read(() => machine.value, { consistency: 'local' })).rejects.toThrow('power');
    const restarted = await restart('new');
    // It can read once the leader has recorded its directory.
    await c.clock.until(() => restarted.node.membership.directories?.records.length === 2);
    expect(await read('new')).toBe(10);
  });

  it('is read again if a restore overlapped the query', async () => {
    const { c, node, machine, join } = await joining();
    const query = async () => {
      while (machine.restores === 0) await c.clock.sleep(1);
      return machine.value;
    };
    const reading = node.read(query, { consistency: 'local' });
    await c.wait(join());
    expect(await c.wait(reading)).toBe(10);
  });
});
