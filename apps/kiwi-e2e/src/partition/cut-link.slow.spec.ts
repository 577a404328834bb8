import { afterAll, beforeAll, describe, expect, it } from '@jest/globals';
import { RespClient, plainReply } from '@kiwi/resp-protocol/testing';
import { calmFlags, patientFlags, sleep, waitUntil } from '@kiwi/test-cluster';
import { PartitionedCluster } from './partitioned-cluster.ts';

describe('a follower that is only cut off from the leader', () => {
  let cluster: PartitionedCluster;
  beforeAll(async () => {
    cluster = await PartitionedCluster.start(3, [...calmFlags, ...patientFlags]);
  });
  afterAll(() => cluster.destroy());

  it('serves its clients through the third node', async () => {
    const leader = await cluster.leader();
    const [follower = 0, third = 0] = [1, 2, 3].filter((id) => id !== leader);
    const { term } = await cluster.node(leader).status();
    const client = await RespClient.connect({ port: cluster.node(follower).port });
    const other = await RespClient.connect({ port: cluster.node(leader).port });
    const run = async (through: RespClient, ...args: string[]): Promise<unknown> => {
      const reply = await through.command(...args);
      return reply.type === 'error' ? reply.line : plainReply(reply);
    };
    const addresses = async (): Promise<unknown> => {
      const response = await fetch(`http://127.0.0.1:${cluster.node(leader).port}/cluster/members`);
      return ((await response.json()) as { address: string }[]).map(({ address }) => address);
    };
    const before = await addresses();
    expect(await run(client, 'SET', 'n', '0')).toBe('OK');
    cluster.cut(leader, follower);
    // After some seconds, each side notices that the other one is silent.
    await sleep(5_000);
    await waitUntil('the follower answers', async () => (await run(client, 'GET', 'n')) === '0');
    for (let i = 1; i <= 50; i++) {
      expect(await run(client, 'INCR', 'n')).toBe(i);
      expect(await run(other, 'GET', 'n')).toBe(String(i));
    }
    expect(await run(other, 'RPUSH', 'list', 'a')).toBe(1);
    expect(await run(client, 'BLPOP', 'list', '1')).toEqual(['list', 'a']);
    for (const id of [leader, follower, third]) {
      expect(await cluster.node(id).status()).toMatchObject({ leader_id: leader, term });
    }
    // The follower has not moved, so it must not ask for a change of address.
    expect(await addresses()).toEqual(before);
    cluster.heal();
    await sleep(3_000);
    expect(await run(client, 'INCR', 'n')).toBe(51);
    await Promise.all([client.close(), other.close()]);
  });
});
