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
