import { afterEach, describe, expect, test } from '@jest/globals';
import type { CoordinatorLimits } from '../coordinator-options.ts';
import { peerMessage } from '../messages/catalog.ts';
import { MemoryCluster } from '../testing/memory-cluster.ts';
import type { MemoryNode } from '../testing/memory-cluster.ts';

const read = ['GET', 'n'];
const write = ['INCR', 'n'];

let cluster: MemoryCluster;
afterEach(() => cluster.stop());

/** Returns a node that has written for long enough to know how far the others are. */
async function start(
  place: 'leader' | 'follower',
  roundTripMs: number,
  { diskWriteMs = 0.5, ...limits }: Partial<CoordinatorLimits> & { diskWriteMs?: number } = {},
): Promise<MemoryNode> {
  cluster = await MemoryCluster.start(3, limits, { roundTripMs, diskWriteMs });
  const node = await cluster[place]();
  await load(node, write, 1, 3_000);
  await cluster.client(node).run(...read);
  return node;
}

/** Each client pauses for its own time between requests, so that they do not arrive together. */
async function load(node: MemoryNode, command: string[], clients: number, forMs: number) {
  const { clock } = cluster;
  const endMs = clock.now() + forMs;
  const times: number[] = [];
  const run = async (_: unknown, i: number) => {
    const client = cluster.client(node);
    while (clock.now() < endMs) {
      await cluster.sleep(i / 10);
      const sentMs = clock.now();
      if ((await client.run(...command)).startsWith('-')) throw new Error('A command has failed.');
      times.push(clock.now() - sentMs);
    }
  };
  await Promise.all(Array.from({ length: clients }, run));
  times.sort((a, b) => a - b);
  const at = (share: number) => times[Math.floor(share * times.length)] as number;
  return { median: at(0.5), p99: at(0.99), count: times.length };
}

describe.each(['leader', 'follower'] as const)('at the %s', (place) => {
  test.each([4, 60])('fifty clients wait about as long as one, with %d ms', async (roundTripMs) => {
    const node = await start(place, roundTripMs);
    for (const command of [write, read]) {
      const one = await load(node, command, 1, 5 * roundTripMs);
      const fifty = await load(node, command, 50, 20 * roundTripMs);
      expect(fifty.median).toBeLessThan(1.2 * one.median);
      expect(fifty.p99).toBeLessThan(1.1 * one.median + 2);
    }
  });

  test.each([60, 300])('a read takes one round trip of %d ms', async (roundTripMs) => {
    const node = await start(place, roundTripMs);
    expect((await load(node, read, 50, 5 * roundTripMs)).p99).toBeLessThan(1.1 * roundTripMs);
  });
});

test('writes at a follower, and reads at all members beside them, take one round trip', async () => {
  const follower = await start('follower', 60);
  for (const node of cluster.nodes) await cluster.client(node).run(...read);
  const reads = cluster.nodes.map((node) => load(node, read, 10, 600));
  for (const { p99 } of await Promise.all([load(follower, write, 10, 600), ...reads])) {
    expect(p99).toBeLessThan(1.2 * 60);
  }
});

describe('writes still share large batches', () => {
  async function writesPerBatch(node: MemoryNode): Promise<number> {
    const before = node.coordinator.statistics.batches;
    const { count } = await load(node, write, 50, 200);
    return count / (node.coordinator.statistics.batches - before);
  }

  test('if the time goes to the disks', async () => {
    expect(await writesPerBatch(await start('leader', 0.5, { diskWriteMs: 5 }))).toBeGreaterThan(
      12,
    );
  });

  test('if near members answer slowly for a while, but not if that lasts', async () => {
    const node = await start('leader', 0.5, { diskWriteMs: 5 });
    cluster.roundTripMs = 10;
    await load(node, write, 1, 4_000);
    expect(await writesPerBatch(node)).toBeGreaterThan(8);
    await cluster.sleep(80_000);
    expect(await writesPerBatch(node)).toBeLessThan(8);
  });
});

describe('the batches in flight to a far leader', () => {
  /** How many batches a follower sends while none arrives. Afterwards, each write runs once. */
  async function countLost(node: MemoryNode, key: string): Promise<number> {
    let lost = 0;
    cluster.peers.drop = (_from, _to, kind) => kind === peerMessage.batch.kind && ++lost > 0;
    const replies: Promise<string>[] = [];
    for (let i = 0; i < 100; i++) {
      replies.push(cluster.client(node).run('INCR', key));
      await cluster.sleep(5);
    }
    cluster.heal();
    expect(await Promise.all(replies)).toEqual(replies.map((_, i) => `:${i + 1}\r\n`));
    return lost;
  }

  test('are limited in number', async () => {
    expect(await countLost(await start('follower', 60), 'key')).toBe(64);
  });

  test('hold no more bytes than four full ones', async () => {
    const node = await start('follower', 60, { batchBytesMax: 1_000 });
    expect(await countLost(node, 'k'.repeat(400))).toBeLessThan(10);
  });

  test('are few after the leader has refused one', async () => {
    const node = await start('follower', 60);
    const leader = cluster.peers.channel((await cluster.leader()).id);
    leader.send(node.id, peerMessage.retry.kind, new Uint8Array(0));
    await cluster.sleep(300);
    expect(await countLost(node, 'key')).toBe(4);
  });
});
