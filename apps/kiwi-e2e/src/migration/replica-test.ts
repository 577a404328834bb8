import type { OracleServer } from '@kiwi/redis-oracle';
import { RespClient } from '@kiwi/resp-protocol/testing';
import { ask } from '../harness/ask.ts';
import type { KiwiCluster } from '../harness/kiwi-cluster.ts';
import { waitUntil } from '../harness/wait-until.ts';
import type { FollowOptions, FollowResult } from './follow-test.ts';
import { removeDeadlines, writeRandomly } from './random-load.ts';

const timeoutMs = 60_000;

/**
 * Lets a redis-server follow two nodes in turn, each until it is killed. The third node receives
 * random writes meanwhile. Compares all data at the end.
 */
export async function runReplicaTest(
  cluster: KiwiCluster,
  redis: OracleServer,
  options: FollowOptions,
): Promise<FollowResult> {
  const { kills } = options;
  const { port } = cluster.node(2);
  const startMs = Date.now();
  let isOver = false;
  let fullSyncs = 0;
  const loading = writeRandomly(port, options, () => isOver);
  const isLinked = async () => String(await ask(redis, 'INFO')).includes('master_link_status:up');
  try {
    for (let round = 0; round <= kills; round++) {
      const [node, lost] = [cluster.node(round % 2), cluster.node(1 - (round % 2))];
      if (round > 0) await lost.kill();
      await ask(redis, 'REPLICAOF', '127.0.0.1', String(node.port));
      await waitUntil('Redis follows its next node', isLinked, timeoutMs);
      if (round > 0) await lost.start();
      fullSyncs += Number(/sync_full:(\d+)/.exec(String(await ask(node, 'INFO', 'stats')))?.[1]);
    }
  } finally {
    isOver = true;
  }
  const writes = await loading;
  const seconds = (Date.now() - startMs) / 1000;
  const client = await RespClient.connect({ port });
  await removeDeadlines(client).finally(() => client.close());
  await ask({ port }, 'SET', 'the end', 'yes');
  await waitUntil('Redis has all', async () => (await ask(redis, 'GET', 'the end')) === 'yes');
  const [expected, ...digests] = await Promise.all(
    [redis, ...cluster.nodes].map((server) => ask(server, 'DEBUG', 'DIGEST')),
  );
  const divergent = digests.filter((digest) => digest !== expected).length;
  return { writes, seconds, kills, fullSyncs, divergent };
}
