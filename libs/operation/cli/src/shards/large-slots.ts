import { hasSlot } from '@kiwi/sharding';
import { unlessFailed } from '../cli-error.ts';
import { shardTimeoutMs } from '../cluster-view.ts';
import { AdminClient } from '../node/admin-client.ts';
import { findVoter, rangesOf } from './shard-layout.ts';
import type { ShardedCluster, ShardLayout } from './shard-layout.ts';

const figures = ['key-count', 'memory-bytes'] as const;

/** The slot that has the highest value of a figure of CLUSTER SLOT-STATS in its shard. */
export interface LargeSlot {
  readonly shard: number;
  readonly slot: number;
  readonly figure: (typeof figures)[number];
  readonly value: number;
}

export interface SlotReport {
  /** It lacks the shards that do not answer, lack the command, or refuse it to this user. */
  readonly largest: readonly LargeSlot[];
  /** Whether shard 0 has pinned databases beside its slots. */
  readonly hasPinned: boolean;
}

export async function examineSlots(cluster: ShardedCluster): Promise<SlotReport> {
  const owners = cluster.layout.shards.filter((one) => rangesOf(one).length > 0);
  if (owners.length < 2) return { largest: [], hasPinned: false };
  const client = new AdminClient(cluster.target, shardTimeoutMs);
  const [pinned, ...largest] = await Promise.all([
    unlessFailed(client.get<{ pinned_databases: number[] }>('/cluster/pinned')),
    ...owners.map((one) => unlessFailed(largestIn(cluster, one))),
  ]);
  const hasPinned = pinned?.pinned_databases.length !== 0;
  return { largest: largest.flatMap((slots) => slots ?? []), hasPinned };
}

async function largestIn(
  cluster: ShardedCluster,
  owner: ShardLayout['shards'][number],
): Promise<LargeSlot[]> {
  const { shard } = owner;
  const commands = figures.map((one) => ['CLUSTER', 'SLOT-STATS', 'ORDERBY', one, 'LIMIT', '1']);
  const client = new AdminClient(await findVoter(cluster, shard), shardTimeoutMs);
  const { replies } = await client.post<{ replies: unknown[] }>('/console/commands', { commands });
  return figures.flatMap((figure, i) => {
    const reply = replies[i];
    if (!Array.isArray(reply) || reply.length === 0) return [];
    const [[slot, fields]] = reply as [[number, (string | number)[]]];
    const value = Number(fields[fields.indexOf(figure) + 1]);
    return hasSlot(rangesOf(owner), slot) ? [{ shard, slot, figure, value }] : [];
  });
}
