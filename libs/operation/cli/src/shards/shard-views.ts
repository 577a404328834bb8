import { hasAnswered } from '@kiwi/admin-api/health';
import type { ClusterView, MemberView, Metrics } from '@kiwi/admin-api/health';
import { allShards, machineOf } from '@kiwi/sharding';
import { UnreachableError } from '../cli-error.ts';
import { memberTimeoutMs, viewCluster } from '../cluster-view.ts';
import { AdminClient } from '../node/admin-client.ts';
import type { Target } from '../node/target.ts';
import { findVoter, processCounts, targetsOf } from './shard-layout.ts';
import type { ShardedCluster } from './shard-layout.ts';

/** With more at a time, a busy machine would not answer all of them in time. */
const shardsAtOnce = 8;

/** The process of a shard on a machine. */
export interface ProcessView {
  readonly machine: number;
  /** Null if it only forwards, or if no voter tells who the members are. */
  readonly member: MemberView | null;
  readonly hasAnswered: boolean;
  readonly metrics: Metrics | null;
}

export interface ShardView {
  /** The shard as a cluster of its own. Null if no voter answers, or if there is no such shard. */
  readonly group: ClusterView | null;
  /** One for each machine that runs this process. */
  readonly processes: readonly ProcessView[];
}

/** The views of the shards, followed by those of the processes beyond them. */
export async function viewShards(cluster: ShardedCluster): Promise<ShardView[]> {
  const views: ShardView[] = [];
  const { layout } = cluster;
  const shards = allShards(Math.max(layout.shards.length, ...processCounts(layout)));
  while (views.length < shards.length) {
    const next = shards.slice(views.length, views.length + shardsAtOnce);
    views.push(...(await Promise.all(next.map((shard) => viewShard(cluster, shard)))));
  }
  return views;
}

async function viewShard(cluster: ShardedCluster, shard: number): Promise<ShardView> {
  const { layout } = cluster;
  const group = shard < layout.shards.length ? await viewGroup(cluster, shard) : null;
  const counts = processCounts(layout);
  const machines = layout.machines.filter((_, i) => shard < (counts[i] as number));
  const processes = machines.map(async (machine): Promise<ProcessView> => {
    const member = group?.members.findLast((one) => machineOf(one.member.node_id) === machine.id);
    if (member !== undefined) {
      const { metrics } = member;
      return { machine: machine.id, member, hasAnswered: hasAnswered(member), metrics };
    }
    const views = await Promise.all(targetsOf(cluster, machine, shard).map(viewForwarder));
    const view = views.find((one) => one.hasAnswered) ?? { hasAnswered: false, metrics: null };
    return { machine: machine.id, member: null, ...view };
  });
  return { group, processes: await Promise.all(processes) };
}

function viewGroup(cluster: ShardedCluster, shard: number): Promise<ClusterView | null> {
  return findVoter(cluster, shard)
    .then((voter) => viewCluster(voter, true))
    .catch((error: unknown) => {
      if (error instanceof UnreachableError) return null;
      throw error;
    });
}

/** A process that refuses to show its metrics has answered too. */
function viewForwarder(target: Target): Promise<Pick<ProcessView, 'hasAnswered' | 'metrics'>> {
  return new AdminClient(target, memberTimeoutMs).metrics().then(
    (metrics) => ({ hasAnswered: true, metrics }),
    (error: unknown) => ({ hasAnswered: !(error instanceof UnreachableError), metrics: null }),
  );
}
