import { afterAll, beforeAll, describe, expect, it } from '@jest/globals';
import { RespClient } from '@kiwi/resp-protocol/testing';
import { KiwiCluster, sleep, waitUntil } from '@kiwi/test-cluster';
import type { KiwiProcess } from '@kiwi/test-cluster';

const isBusy = (reply: string): boolean => reply.startsWith('-BUSY ');

/** Sends one command to each of the nodes. */
function ask(nodes: readonly KiwiProcess[], ...command: string[]): Promise<string[]> {
  return Promise.all(
    nodes.map(async ({ port }) => {
      const client = await RespClient.connect({ port });
      const reply = await client.raw(command);
      await client.close();
      return reply.toString();
    }),
  );
}

describe('three nodes that run a long script', () => {
  let cluster: KiwiCluster;

  beforeAll(async () => {
    cluster = await KiwiCluster.start(3, [
      '--busy-reply-threshold=100',
      // A busy machine can delay heartbeats, too.
      '--cluster-election-timeout-min-ms=2000',
      '--cluster-election-timeout-max-ms=3000',
    ]);
  });

  afterAll(() => cluster.destroy());

  /** Calls a script through a node, and waits until all nodes are busy with it. */
  async function begin(node: KiwiProcess, source: string): Promise<{ reply: Promise<string[]> }> {
    const reply = ask([node], 'EVAL', source, '0');
    reply.catch(() => undefined);
    const areBusy = async (): Promise<boolean> => (await ask(cluster.nodes, 'PING')).every(isBusy);
    await waitUntil('all nodes are busy', areBusy);
    return { reply };
  }

  it('keep their leader, and every node can kill the script', async () => {
    const terms = async (): Promise<number[]> =>
      Promise.all(cluster.nodes.map(async (node) => (await node.status()).term));
    const before = await terms();
    const leader = await cluster.leader();
    const [follower, other] = (await cluster.followers()) as [KiwiProcess, KiwiProcess];
    for (const [caller, killer, ms] of [
      // Longer than any election time-out.
      [follower, other, 3_500],
      [leader, follower, 0],
      [follower, leader, 0],
    ] as const) {
      const { reply } = await begin(caller, 'while true do end');
      await sleep(ms);
      expect(await ask([killer], 'SCRIPT', 'KILL')).toEqual(['+OK\r\n']);
      expect(await reply).toEqual([expect.stringMatching(/^-ERR Script killed by user/)]);
      await waitUntil('all nodes go on', async () =>
        (await ask(cluster.nodes, 'PING')).every((pong) => pong === '+PONG\r\n'),
      );
    }
    expect(await terms()).toEqual(before);
  });

  it('finish it after a change of leader, and after all of them were killed', async () => {
    const source = `redis.call('INCR', 'runs') for i = 1, 100000000 do end
      return redis.call('INCR', 'ends')`;
    const [follower] = (await cluster.followers()) as [KiwiProcess];
    const leader = await cluster.leader();
    const { reply } = await begin(follower, source);
    await leader.kill();
    expect(await reply).toEqual([':1\r\n']);
    await leader.start();

    const lost = (await begin(follower, source)).reply;
    await cluster.kill();
    await expect(lost).rejects.toThrow();
    await cluster.launch();
    const counts = (): Promise<string[]> => ask(cluster.nodes, 'MGET', 'runs', 'ends');
    await waitUntil('the script has ended', async () => !(await counts()).some(isBusy));
    expect(await counts()).toEqual(Array(3).fill('*2\r\n$1\r\n2\r\n$1\r\n2\r\n'));
  });
});
