import { afterEach, describe, expect, it } from '@jest/globals';
import { bytes } from '../core/testing/test-core.ts';
import { MemoryLogStorage } from '../memory/memory-log-storage.ts';
import type { Clock } from '../ports/clock.ts';
import type { LogWrite } from '../ports/log-storage.ts';
import type { RaftNodeOptions } from './raft-node-options.ts';
import { TestCluster } from './testing/test-cluster.ts';
import type { TestMember } from './testing/test-cluster.ts';

const forever = 1e9;

class SlowStorage extends MemoryLogStorage {
  writeMs = 1;
  readonly #clock: Clock;

  constructor(clock: Clock) {
    super();
    this.#clock = clock;
  }

  override async write(write: LogWrite): Promise<void> {
    await new Promise<void>((resolve) => this.#clock.schedule(this.writeMs, resolve));
    return super.write(write);
  }
}

let cluster: TestCluster;
const disks = new Map<TestMember, SlowStorage>();

/** Returns the leader and then the others. */
async function start(size: number, options: Partial<RaftNodeOptions> = {}) {
  cluster = new TestCluster(size, { slowDiskTimeoutMs: 2_000, trailingPeers: true, ...options });
  for (const { id } of cluster.members) {
    const storage = new SlowStorage(cluster.clock);
    disks.set(await cluster.startNode(id, { storage }), storage);
  }
  const leader = await cluster.leader();
  await cluster.clock.advance(500);
  const others = cluster.running.filter((one) => one !== leader);
  return [leader, ...others] as [TestMember, TestMember, TestMember];
}

function slowDown(member: TestMember, writeMs: number): void {
  (disks.get(member) as SlowStorage).writeMs = writeMs;
}

/** Offers an entry at the leader of the moment, again and again. */
async function load(durationMs: number, everyMs = 50, data = bytes('x')): Promise<void> {
  for (let ms = 0; ms < durationMs; ms += everyMs) {
    cluster.running.find(({ node }) => node.role === 'leader')?.node.offer([data]);
    await cluster.clock.advance(everyMs);
  }
}

const slowOnes = () => cluster.running.filter(({ node }) => node.status.isDiskSlow === true);

// A stop would wait for the disks, and nothing outlives the virtual clock.
afterEach(() => disks.clear());

describe('a leader with a slow disk', () => {
  it.each([
    { size: 3, writeMs: 400 },
    { size: 3, writeMs: 2_000 },
    { size: 3, writeMs: forever },
    { size: 5, writeMs: 2_000 },
  ])('hands over once, among $size nodes with $writeMs ms', async ({ size, writeMs }) => {
    const [slow] = await start(size);
    const { term } = slow.node;
    slowDown(slow, writeMs);
    await load(5_000);
    expect([slow.node.role, slowOnes()]).toEqual(['follower', [slow]]);
    await load(35_000, 500);
    expect([slow.node.term, slowOnes()]).toEqual([term + 1, [slow]]);
  });

  it('stays after a single write of two seconds, also if that recurs', async () => {
    const [leader] = await start(3);
    for (let i = 0; i < 3; i++) {
      slowDown(leader, 2_000);
      await load(50);
      slowDown(leader, 1);
      await load(3_000);
    }
    expect([leader.node.role, slowOnes()]).toEqual(['leader', []]);
  });

  it('waits for a successor that is fit', async () => {
    let fit = '';
    const [slow, , last] = await start(3, { isFitToLead: (member) => member === fit });
    slowDown(slow, 2_000);
    await load(5_000);
    expect(slow.node.role).toBe('leader');
    fit = last.node.status.id;
    await load(500);
    expect(last.node.role).toBe('leader');
  });

  it.each([1, 2])('stays among %d nodes, where each commit needs its disk', async (size) => {
    const [leader] = await start(size);
    slowDown(leader, 2_000);
    await load(15_000, 200);
    expect([leader.node.role, slowOnes()]).toEqual(['leader', []]);
  });

  it('stays when all disks stand still or crawl together', async () => {
    const [leader] = await start(3);
    for (const writeMs of [10_000, 1, 2_000, 300]) {
      for (const [i, member] of cluster.running.entries()) slowDown(member, writeMs * (1 + i / 20));
      await load(12_000, 100);
    }
    expect([leader.node.role, leader.node.term, slowOnes()]).toEqual(['leader', 1, []]);
  });

  it('stays without the option', async () => {
    const [leader] = await start(3, { slowDiskTimeoutMs: 0 });
    slowDown(leader, 2_000);
    await load(10_000, 200);
    expect([leader.node.role, slowOnes()]).toEqual(['leader', []]);
  });
});

describe('a node with a slow disk', () => {
  it('applies and reads without its disk, but counts for no commit', async () => {
    const [slow] = await start(3, { limits: { inflightMessagesMax: 4 } });
    slowDown(slow, forever);
    await load(5_000);
    const leader = await cluster.leader();
    expect(await cluster.wait(slow.node.read(() => slow.applied))).toEqual(leader.applied);
    const third = cluster.running.find((one) => one !== slow && one !== leader) as TestMember;
    slowDown(third, forever);
    const { commitIndex } = leader.node.status;
    await load(1_000);
    expect(leader.node.status.commitIndex).toBe(commitIndex);
  });

  it('takes only a limited amount into its memory', async () => {
    const [slow] = await start(3, { limits: { memoryBytesMax: 50_000, inflightBytesMax: 50_000 } });
    slowDown(slow, forever);
    await load(30_000, 50, new Uint8Array(1_000));
    expect(slow.node.logMemoryBytes).toBeLessThan(170_000);
  });

  it('gets no leadership until it has been quick for 30 seconds', async () => {
    const [leader, slow] = await start(3);
    const transfer = () => cluster.wait(leader.node.transferLeadership(slow.node.status.id));
    slowDown(slow, 1_000);
    await load(5_000);
    slowDown(slow, 1);
    await cluster.clock.advance(25_000);
    await expect(transfer()).rejects.toThrow('is much slower than those of the others');
    await cluster.clock.advance(10_000);
    await transfer();
    expect(await cluster.leader()).toBe(slow);
  });

  it('helps to elect a leader, although its vote takes longer than the time-out', async () => {
    const [leader, slow, quick] = await start(3);
    slowDown(slow, 4_000);
    await load(5_000, 500);
    await cluster.clock.advance(8_000);
    await cluster.wait(cluster.stopNode(leader.node.status.id));
    await cluster.clock.advance(10_000);
    expect(quick.node.role).toBe('leader');
  });
});
