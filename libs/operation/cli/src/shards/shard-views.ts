import { UnreachableError } from '../cli-error.ts';
import { viewCluster } from '../cluster-view.ts';
import type { ClusterView } from '../cluster-view.ts';
import { findVoter } from './shard-layout.ts';
import type { ShardedCluster } from './shard-layout.ts';

/** With more at a time, a busy machine would not answer all of them in time. */
const shardsAtOnce = 8;

/** Each shard as a cluster of its own. Null for a shard of which no voter answers. */
export async function viewShards(cluster: ShardedCluster): Promise<(ClusterView | null)[]> {
  const views: (ClusterView | null)[] = [];
  const { shards } = cluster.layout;
  while (views.length < shards.length) {
    const next = shards.slice(views.length, views.length + shardsAtOnce);
    views.push(...(await Promise.all(next.map(({ shard }) => viewShard(cluster, shard)))));
  }
  return views;
}

async function viewShard(cluster: ShardedCluster, shard: number): Promise<ClusterView | null> {
  try {
    return await viewCluster(await findVoter(cluster, shard));
  } catch (error) {
    if (error instanceof UnreachableError) return null;
    throw error;
  }
}
