import { hasSlot } from '@kiwi/sharding';
import { unlessFailed } from '../cli-error.ts';
import { memberTimeoutMs } from '../cluster-view.ts';
import { AdminClient } from '../node/admin-client.ts';
import type { Target } from '../node/target.ts';
import { sizeText } from '../output.ts';
import { isUneven } from './change-text.ts';
import { findVoter, targetsOf } from './shard-layout.ts';
import type { ShardedCluster, ShardLayout } from './shard-layout.ts';
import type { ClusterSummary } from './shard-summary.ts';

type Figure = 'key-count' | 'memory-bytes' | 'cpu-usec';

/** Less than `min` does no harm, however little the others have. */
export const amounts = [
  { figure: 'memory-bytes', field: 'bytes', min: 64 * 2 ** 20, text: sizeText },
  { figure: 'key-count', field: 'keys', min: 100_000, text: (keys: number) => `${keys} keys` },
] as const;

type Owner = ShardLayout['shards'][number];

/** The slot that has the highest value of a figure of CLUSTER SLOT-STATS at one member. */
export interface LargeSlot {
  readonly shard: number;
  readonly slot: number;
  readonly figure: Figure;
  readonly value: number;
}

export interface SlotReport {
  /** It lacks the shards that do not answer, lack the command, or refuse it to this user. */
  readonly largest: readonly LargeSlot[];
  /** Whether shard 0 has pinned databases beside its slots. */
  readonly hasPinned: boolean;
}

export async function examineSlots(
  cluster: ShardedCluster,
  summary: ClusterSummary,
): Promise<SlotReport> {
  const owners = cluster.layout.shards.filter((one) => one.ranges.length > 0);
  if (owners.length < 2) return { largest: [], hasPinned: false };
  const client = new AdminClient(cluster.target, memberTimeoutMs);
  const [pinned, ...largest] = await Promise.all([
    unlessFailed(client.get<{ pinned_databases: number[] }>('/cluster/pinned')),
    ...owners.flatMap((one) => questionsTo(cluster, one, summary)).map(unlessFailed),
  ]);
  const hasPinned = pinned?.pinned_databases.length !== 0;
  return { largest: largest.flatMap((slots) => slots ?? []), hasPinned };
}

/** Clients wait while a member sorts its slots, so it is asked only where a finding may follow. */
function questionsTo(
  cluster: ShardedCluster,
  owner: Owner,
  { shards, resharding }: ClusterSummary,
): Promise<LargeSlot[]>[] {
  const { shard } = owner;
  const share = resharding === null || isUneven(resharding) ? null : resharding.shards[shard];
  const sizes = amounts
    .filter(({ field, min }) => (share?.[field] ?? 0) >= min)
    .map(({ figure }) => figure);
  // All members have the same keys, but each measures only the commands of its own clients.
  const members = cluster.layout.machines
    .filter(({ id }) => owner.members.some(({ machine }) => machine === id))
    .flatMap((machine) => targetsOf(cluster, machine, shard));
  const ofSizes = async () => largestAt(await findVoter(cluster, shard), owner, sizes);
  return [
    ...(sizes.length > 0 ? [ofSizes()] : []),
    ...(shards[shard]?.is_hot === true ? members : []).map((one) =>
      largestAt(one, owner, ['cpu-usec']),
    ),
  ];
}

async function largestAt(
  member: Target,
  owner: Owner,
  figures: readonly Figure[],
): Promise<LargeSlot[]> {
  const { shard } = owner;
  const commands = figures.map((one) => ['CLUSTER', 'SLOT-STATS', 'ORDERBY', one, 'LIMIT', '1']);
  const client = new AdminClient(member, memberTimeoutMs);
  const { replies } = await client.post<{ replies: unknown[] }>('/console/commands', { commands });
  return figures.flatMap((figure, i) => {
    const reply = replies[i];
    if (!Array.isArray(reply) || reply.length === 0) return [];
    const [[slot, fields]] = reply as [[number, (string | number)[]]];
    const value = Number(fields[fields.indexOf(figure) + 1]);
    return hasSlot(owner.ranges, slot) ? [{ shard, slot, figure, value }] : [];
  });
}
