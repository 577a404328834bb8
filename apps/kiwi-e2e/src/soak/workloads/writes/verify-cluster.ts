import { waitUntil } from '@kiwi/test-cluster';
import type { KiwiCluster } from '@kiwi/test-cluster';
import { connectForAll, keyOfShard } from '../../../harness/slot-leaders.ts';
import type { GroupPool } from './groups/group-pool.ts';
import { describeValue } from './model/stored-value.ts';
import { ListContent } from './model/types/list-model.ts';
import { differingKeys, dumpDatabase } from './node-dump.ts';
import type { DatabaseDump } from './node-dump.ts';
import type { QueueLedger } from './queue/queue-ledger.ts';

/** Keys written by the check itself. They belong to no group. */
const barrierPrefix = 'barrier:';

export interface Verdict {
  /** Missing and unexpected data, in words. */
  readonly lost: readonly string[];
  /** Differences between nodes, in words. */
  readonly divergent: readonly string[];
  readonly keys: number;
}

/**
 * Reads everything through every node after all clients have stopped writing, and compares it with
 * the acknowledged writes. Groups with unknown outcomes adopt what was read, if it matches one of
 * the possible outcomes.
 */
export async function verifyCluster(
  cluster: KiwiCluster,
  pool: GroupPool,
  queues: readonly QueueLedger[],
): Promise<Verdict> {
  for (const { ports } of cluster.nodes) {
    for (const [shard, port] of ports.entries()) {
      await passBarrier(port, keyOfShard(shard, ports.length, `${barrierPrefix}${port}`));
    }
  }
  const lost: string[] = [];
  const divergent: string[] = [];
  let keys = 0;
  for (const database of [pool.database, pool.database + 1]) {
    const groups = pool.all.map(({ group }) => group).filter((one) => one.database === database);
    const expected = groups.flatMap((group) => [...group.keys]);
    const dumps = await Promise.all(
      cluster.nodes.map((node) => dumpDatabase(node.port, database, expected)),
    );
    const [first, ...others] = dumps;
    if (first === undefined) throw new Error('a cluster has at least one node');
    others.forEach((other, i) => divergent.push(...describeDivergence(first, other, i + 1)));
    for (const group of groups) {
      const found = new Map([...first.values].filter(([key]) => key.startsWith(group.prefix)));
      lost.push(...group.settle(found));
    }
    const owned = (key: string): boolean =>
      queues.some((queue) => queue.key === key || queue.scriptKey === key) ||
      key.startsWith(barrierPrefix) ||
      groups.some((group) => key.startsWith(group.prefix));
    for (const key of first.values.keys()) {
      if (!owned(key)) lost.push(`${key} was never written`);
    }
    if (database === pool.database) {
      for (const queue of queues) lost.push(...queue.settle(numbersIn(first, queue.key)));
    }
    keys += first.values.size;
  }
  pool.refill();
  return { lost, divergent, keys };
}

/**
 * A write through a node comes after everything that earlier connections sent to it, because the
 * node forwards commands in order. Once it is answered, no command that clients sent to this run of
 * the node is in flight.
 */
async function passBarrier(port: number, key: string): Promise<void> {
  const isTaken = async (): Promise<boolean> => {
    const client = await connectForAll(port);
    const reply = await client.command('SET', key, 'passed').finally(() => client.close());
    return reply.type === 'simple';
  };
  await waitUntil(`a write through the node on port ${port} is taken`, isTaken);
}

/** The remaining items of a queue. */
function numbersIn({ values }: DatabaseDump, key: string): number[] {
  const content = values.get(key)?.content;
  return content instanceof ListContent ? content.elements.map(Number) : [];
}

function describeDivergence(first: DatabaseDump, other: DatabaseDump, index: number): string[] {
  return differingKeys(first, other).map((key) => {
    const [here, there] = [first.values.get(key), other.values.get(key)].map(describeValue);
    return `${key}: node 1 holds ${here}, node ${index + 1} ${there} (or the same in another order, or otherwise encoded)`;
  });
}
