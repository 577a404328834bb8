import { afterEach, describe, expect, it } from '@jest/globals';
import { BatchBuilder } from '@kiwi/state-machine';
import { peerMessage } from '../messages/catalog.ts';
import { MemoryCluster } from '../testing/memory-cluster.ts';

const yearMs = 365 * 86_400_000;

let cluster: MemoryCluster;
afterEach(() => cluster.stop());

/** Steps the clocks of all nodes. Resolves when they have noticed each other's change. */
async function step(ms: number): Promise<void> {
  const formerMs = cluster.nodes.map(({ coordinator }) => coordinator.clocks.now());
  cluster.wallClocks.forEach((clockMs, i) => (cluster.wallClocks[i] = clockMs + ms));
  await cluster.until(() =>
    cluster.nodes.every(
      ({ coordinator }, i) => Math.abs(coordinator.clocks.now() - (formerMs[i] as number)) > 1000,
    ),
  );
}

describe('a clock that was a year ahead and is right again', () => {
  it('lets new keys expire in time, and does not bring back expired ones', async () => {
    cluster = await MemoryCluster.start(1);
    const client = cluster.client(await cluster.leader());
    await client.run('SET', 'session', '1', 'PX', '100000');
    await step(yearMs);
    expect(await client.run('GET', 'session')).toBe('$-1\r\n');
    await step(-yearMs);
    expect(await client.run('SET', 't', '1', 'PX', '2000')).toBe('+OK\r\n');
    expect(await client.run('PTTL', 't')).toBe(':2000\r\n');
    expect(await client.run('GET', 'session')).toBe('$-1\r\n');
    await step(2000);
    expect(await client.run('GET', 't')).toBe('$-1\r\n');
  });

  it('is corrected in the log even when nobody writes', async () => {
    cluster = await MemoryCluster.start(1);
    const leader = await cluster.leader();
    await step(yearMs);
    await cluster.client(leader).run('SET', 'a', '1');
    await step(-yearMs);
    expect(leader.keyspace.clock.appliedMs).toBeGreaterThan(leader.coordinator.clocks.now());
    await cluster.until(() => leader.coordinator.clocks.logAheadMs === 0);
    expect(leader.coordinator.clocks.warnings).toEqual([]);
  });

  it('delays writes until all keys that are due by it are deleted', async () => {
    cluster = await MemoryCluster.start(3);
    const leader = await cluster.leader();
    const client = cluster.client(await cluster.follower());
    for (let i = 0; i < 3_000; i++) client.submit('SET', `session:${i}`, '1', 'PX', '100000');
    await client.answers();
    await step(yearMs);
    await client.run('SET', 'a', '1');
    await step(-yearMs);
    client.submit('SET', 't', '1', 'PX', '2000');
    client.submit('PTTL', 't');
    client.submit('DBSIZE');
    expect(await client.answers()).toMatch(/^\+OK\r\n:(1\d{3}|2000)\r\n:2\r\n$/);
    expect(leader.coordinator.statistics.expiredKeys).toBe(3_000);
  });
});

describe('a batch that asks for a timestamp in the year 2100', () => {
  it('is applied by the leader’s clock, so no key expires early', async () => {
    cluster = await MemoryCluster.start(2);
    const leader = await cluster.leader();
    const client = cluster.client(leader);
    await client.run('SET', 'session', '1', 'PX', '100000');
    const origin = { node: leader.id === '1' ? 2 : 1, incarnation: 2 ** 40, sequence: 1 };
    const batch = new BatchBuilder().build(origin, Date.UTC(2100, 0));
    cluster.peers.channel(`${origin.node}`).send(leader.id, peerMessage.batch.kind, batch);
    const { origins } = leader.coordinator.stateMachine;
    await cluster.until(() => origins.list().some((run) => run.incarnation === origin.incarnation));
    expect(await client.run('TTL', 'session')).toBe(':100\r\n');
  });
});

describe('a single wrong clock in a cluster of three', () => {
  it('has no effect, even on the leader, and is reported by its node', async () => {
    cluster = await MemoryCluster.start(3);
    const leader = await cluster.leader();
    const client = cluster.client(leader);
    await cluster.until(() => leader.coordinator.clocks.offsetMs !== null);
    await client.run('SET', 'session', '1', 'PX', '100000');
    cluster.wallClocks[cluster.nodes.indexOf(leader)] = 1_800_000_000_000 + yearMs;
    await client.run('SET', 'a', '1');
    expect(await client.run('GET', 'session')).toBe('$1\r\n1\r\n');
    const warnings = cluster.nodes.map(({ coordinator }) => coordinator.clocks.warnings);
    expect(warnings.flat()).toEqual([
      expect.stringMatching(/^this node's clock is 3153\d+\.\d s ahead of the other members'$/),
    ]);
  });
});
