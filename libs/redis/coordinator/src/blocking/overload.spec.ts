import { afterEach, describe, expect, it } from '@jest/globals';
import { MemoryCluster } from '../testing/memory-cluster.ts';

const requestTimeoutMs = 500;

let cluster: MemoryCluster;
afterEach(() => cluster.stop());

describe('more commands than the log can take within their time limit', () => {
  it.each(['leader', 'follower'] as const)('wait for their turn on the %s', async (role) => {
    const limits = { requestTimeoutMs, batchOperationsMax: 2 };
    cluster = await MemoryCluster.start(3, limits, { diskWriteMs: 30 });
    const node = await cluster[role]();
    const client = cluster.client(node);
    const other = cluster.client(node);
    const startedMs = cluster.clock.now();
    const counts = Array.from({ length: 400 }, (_, i) => i + 1);
    counts.forEach(() => client.submit('INCR', 'n'));
    other.submit('SET', 'k', 'v');
    other.submit('GET', 'k');
    expect(await client.answers()).toBe(counts.map((n) => `:${n}\r\n`).join(''));
    expect(await other.answers()).toBe('+OK\r\n$1\r\nv\r\n');
    expect(cluster.clock.now() - startedMs).toBeGreaterThan(2 * requestTimeoutMs);
  });
});

describe('a command that a known leader does not take in time', () => {
  it('gets an error that does not speak of a missing leader', async () => {
    cluster = await MemoryCluster.start(3, { requestTimeoutMs });
    const client = cluster.client(await cluster.follower());
    await cluster.sleep(200);
    cluster.peers.full = () => true;
    expect(await client.run('SET', 'k', 'v')).toBe(
      '-CLUSTERDOWN The cluster is overloaded or slow; the command was not executed\r\n',
    );
    cluster.cutAllLinks();
    expect(await client.run('SET', 'k', 'v')).toMatch(/^-CLUSTERDOWN No leader was found/);
  });
});

describe('a node whose batches do not reach its leader', () => {
  it('says that its writes are stuck, also when no client waits any more', async () => {
    cluster = await MemoryCluster.start(3, { requestTimeoutMs });
    const node = await cluster.follower();
    cluster.peers.drop = () => true;
    expect(await cluster.client(node).run('SET', 'k', 'v')).toMatch(/^-INDETERMINATE /);
    await cluster.sleep(3_000);
    expect(cluster.nodes.filter(({ coordinator }) => coordinator.areWritesStuck)).toEqual([node]);
    cluster.heal();
    await cluster.sleep(2_200);
    expect(node.coordinator.areWritesStuck).toBe(false);
  });
});
