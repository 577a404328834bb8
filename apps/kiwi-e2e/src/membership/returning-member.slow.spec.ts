import { afterAll, beforeAll, describe, expect, it } from '@jest/globals';
import { RespClient, plainReply } from '@kiwi/resp-protocol/testing';
import { waitUntil } from '@kiwi/test-cluster';
import { ElasticCluster } from './elastic-cluster.ts';

describe('a member that was away', () => {
  let cluster: ElasticCluster;
  beforeAll(async () => {
    cluster = await ElasticCluster.start();
    for (const id of [2, 3]) await cluster.launch(id, [1]);
    await cluster.settled([1, 2, 3]);
  });
  afterAll(() => cluster.destroy());

  async function redis(id: number, ...args: string[]): Promise<unknown> {
    const client = await RespClient.connect({ port: cluster.node(id).port });
    const reply = await client.command(...args);
    await client.close();
    return reply.type === 'error' ? reply.line : plainReply(reply);
  }

  it('is accepted at a new address, and the others use that address', async () => {
    await cluster.node(3).stop();
    expect(await redis(1, 'SET', 'k', 'written meanwhile')).toBe('OK');
    const moved = await cluster.move(3, [1]);
    await moved.ready();
    expect(await redis(3, 'GET', 'k')).toBe('written meanwhile');
    await cluster.settled([1, 2, 3]);
    for (const id of [1, 2, 3]) {
      const known = (await cluster.members(id)).find(({ node_id }) => node_id === 3);
      expect(known?.address).toBe(cluster.address(3));
    }
  });

  it('finds the others when all have new addresses, and they record them', async () => {
    await Promise.all([1, 2, 3].map((id) => cluster.node(id).stop()));
    await cluster.move(1, []);
    for (const id of [2, 3]) await cluster.move(id, [1]);
    const wanted = [1, 2, 3].map((id) => cluster.address(id)).join();
    const isRecorded = async () =>
      (await cluster.members(3)).map(({ address }) => address).join() === wanted;
    await waitUntil('the log has the new addresses', isRecorded);
    expect(await redis(2, 'GET', 'k')).toBe('written meanwhile');
    await cluster.settled([1, 2, 3]);
  });

  it('learns that it was removed in the meantime, and reports it', async () => {
    const removed = cluster.node(3);
    await removed.kill();
    expect((await cluster.post(1, '/cluster/leave', { node_id: 3 })).status).toBe(200);
    removed.launch();
    const body = await waitUntil(
      () => `node 3 knows that it was removed\n${removed.output}`,
      async () => {
        const response = await fetch(`http://${cluster.address(3)}/readyz`);
        const text = await response.text();
        return response.status === 503 && text.includes('was removed from its cluster')
          ? text
          : null;
      },
    );
    expect(body).toContain('a new cluster.node_id and an empty data directory');
    expect(removed.output).toContain('member_removed');
    expect(await redis(3, 'GET', 'k')).toBe('CLUSTERDOWN This node is not a member of a cluster');
  });
});
