import { afterEach, describe, expect, it, jest } from '@jest/globals';
import { MemoryCluster } from './testing/memory-cluster.ts';

let cluster: MemoryCluster;
afterEach(() => cluster.stop());

describe('housekeeping', () => {
  it('leaves the changes of a failed entry alone while the node stops', async () => {
    cluster = await MemoryCluster.start(3);
    const { keyspace, raft } = await cluster.follower();
    const client = cluster.client(await cluster.leader());
    const settle = jest.spyOn(keyspace, 'settle');
    jest.spyOn(keyspace.feeds, 'trim').mockImplementation(() => {
      throw new Error('The disk is damaged.');
    });
    const failure = new Promise((resolve) => raft.on('failed', resolve));
    await Promise.all([client.run('SET', 'k', 'v'), failure]);
    settle.mockClear();
    await cluster.sleep(500);
    expect(settle).not.toHaveBeenCalled();
  });
});

describe('an idle node', () => {
  async function idleNode(count = 1, ...commands: readonly string[][]) {
    cluster = await MemoryCluster.start(count);
    const node = await cluster.leader();
    for (const command of commands) await cluster.client(node).run(...command);
    await cluster.sleep(5_000);
    const tidy = jest.spyOn(node.keyspace, 'tidy');
    const runsInASecond = async (): Promise<number> => {
      tidy.mockClear();
      await cluster.sleep(1_000);
      return tidy.mock.calls.length;
    };
    return { node, tidy, runsInASecond };
  }

  it('does its periodic work once a second, unless it has peers', async () => {
    expect(await (await idleNode(1)).runsInASecond()).toBe(1);
    await cluster.stop();
    expect(await (await idleNode(3)).runsInASecond()).toBe(10);
  });

  it('wakes up for a command, and for other input of a client', async () => {
    const { node, runsInASecond } = await idleNode();
    await cluster.client(node).run('GET', 'k');
    expect(await runsInASecond()).toBe(10);
    await cluster.sleep(5_050);
    expect(await runsInASecond()).toBe(1);
    node.coordinator.wake();
    expect(await runsInASecond()).toBe(10);
  });

  it('stays awake until it has returned its unused memory', async () => {
    const { tidy, runsInASecond } = await idleNode();
    tidy.mockReturnValue(true);
    await cluster.sleep(10_000);
    expect(await runsInASecond()).toBe(10);
  });

  it('wakes up before a TTL ends, and deletes the key within a tenth of a second', async () => {
    const { node, runsInASecond } = await idleNode(1, ['SET', 'k', 'v', 'PX', '60000']);
    expect(await runsInASecond()).toBe(1);
    const size = () => node.keyspace.databases[0]?.size;
    for (let passedMs = 0; passedMs <= 60_000; passedMs += 50) {
      expect(size()).toBe(1);
      cluster.wallClocks[0] = (cluster.wallClocks[0] ?? NaN) + 50;
      if (passedMs < 59_950) await cluster.sleep(50);
    }
    await cluster.sleep(110);
    expect(size()).toBe(0);
  });

  it('ends a wait on time', async () => {
    const { node } = await idleNode();
    const startedMs = cluster.clock.now();
    await cluster.client(node).block('BLPOP', 'list', '10.05');
    expect(cluster.clock.now() - startedMs).toBeLessThan(10_060);
  });
});
