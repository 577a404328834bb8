import { afterEach, describe, expect, it } from '@jest/globals';
import type { CoordinatorLimits } from '../coordinator-options.ts';
import { MemoryCluster } from '../testing/memory-cluster.ts';
import type { MemoryNode } from '../testing/memory-cluster.ts';
import type { TestClient } from '../testing/test-client.ts';

let cluster: MemoryCluster;
const start = async (count: number, limits: Partial<CoordinatorLimits> = {}): Promise<void> => {
  cluster = await MemoryCluster.start(count, limits, { diskWriteMs: 1 });
};
afterEach(() => cluster.stop());

const value = 'large value '.repeat(1_500_000);

/** The length of each entry in a node's log. */
async function entryLengths({ disk, raft }: MemoryNode): Promise<number[]> {
  const { firstIndex, lastIndex } = raft.status;
  const entries = await disk.read(firstIndex, lastIndex, Infinity);
  return entries.map(({ data }) => data.length);
}

/** Increments a counter repeatedly until the large command is answered. Returns its last value. */
async function countWhile(client: TestClient, large: Promise<unknown>): Promise<number> {
  let isOver = false;
  void large.finally(() => (isOver = true));
  let count = 0;
  while (!isOver) expect(await client.run('INCR', 'count')).toBe(`:${++count}\r\n`);
  return count;
}

async function untilApplied(nodes: readonly MemoryNode[]): Promise<void> {
  const latest = Math.max(...nodes.map(({ raft }) => raft.status.commitIndex));
  while (nodes.some(({ raft }) => raft.status.appliedIndex < latest)) {
    await cluster.sleep(5);
  }
}

describe('a large command', () => {
  it.each(['leader', 'follower'] as const)(
    'of a %s leaves room for small ones between its parts',
    async (role) => {
      await start(3);
      const node = await cluster[role]();
      const large = cluster.client(node).run('SET', 'large', value);
      const counts = await Promise.all(
        cluster.nodes.slice(0, 1).map((other) => countWhile(cluster.client(other), large)),
      );
      expect(await large).toBe('+OK\r\n');
      // If the command were a single entry, only the increments just before and after it would get
      // through.
      expect(Math.min(...counts)).toBeGreaterThan(8);
      expect(Math.max(...(await entryLengths(node)))).toBeLessThan(value.length / 4);
      await untilApplied(cluster.nodes);
      for (const { keyspace, coordinator } of cluster.nodes) {
        expect(keyspace.databases[0]?.peek('large') === value).toBe(true);
        expect(coordinator.stateMachine.uploads.list()).toEqual([]);
      }
    },
  );

  it('takes turns with others, and each runs once, when the leader dies halfway', async () => {
    await start(3);
    const leader = await cluster.leader();
    const node = await cluster.follower();
    const appends = ['a', 'b', 'c'].map((letter) =>
      cluster.client(node).run('APPEND', 'large', letter.repeat(3_000_000)),
    );
    while (node.coordinator.stateMachine.uploads.list().length < 3) {
      await cluster.sleep(1);
    }
    await cluster.crash(leader);
    const replies = await Promise.all(appends);
    expect(replies.sort()).toEqual([':3000000\r\n', ':6000000\r\n', ':9000000\r\n']);
  });

  it('may be a transaction, which runs only if what it watches is unchanged', async () => {
    await start(3);
    const node = await cluster.follower();
    const client = cluster.client(node);
    const exec = async (watcher: number): Promise<string> => {
      await client.watch(watcher, 'watched');
      const transaction = client.exec(watcher, ['APPEND', 'large', value], ['INCR', 'runs']);
      if (watcher === 2) await cluster.client(node).run('SET', 'watched', 'changed');
      return transaction;
    };
    expect(await exec(1)).toBe(`*2\r\n:${value.length}\r\n:1\r\n`);
    expect(await exec(2)).toBe('*-1\r\n');
    expect(await exec(3)).toBe(`*2\r\n:${2 * value.length}\r\n:2\r\n`);
    expect(Math.max(...(await entryLengths(node)))).toBeLessThan(value.length / 4);
    await untilApplied(cluster.nodes);
    for (const { keyspace } of cluster.nodes) {
      expect(String(keyspace.databases[0]?.peek('large')) === value + value).toBe(true);
    }
  });

  it('is not executed when no majority accepts its parts in time', async () => {
    await start(3, { requestTimeoutMs: 300 });
    const node = await cluster.leader();
    cluster.cutAllLinks();
    const client = cluster.client(node);
    expect(await client.run('SET', 'large', value)).toMatch(/^-CLUSTERDOWN .* not executed/);
    expect(client.isHeldBack).toBe(false);
    cluster.heal();
    await cluster.leader();
    expect(await client.run('EXISTS', 'large')).toBe(':0\r\n');
    while (
      cluster.nodes.some(({ coordinator }) => coordinator.stateMachine.uploads.totalBytes > 0)
    ) {
      await cluster.sleep(5);
    }
  });
});
