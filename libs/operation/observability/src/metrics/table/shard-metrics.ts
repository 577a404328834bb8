import { single, singleOf } from './metric-definition.ts';
import type { MetricDefinition } from './metric-definition.ts';

const ofShards = singleOf(({ shards }) => shards ?? null);

/** A cluster with shards as a whole, and the process of one. */
export const shardMetrics: readonly MetricDefinition[] = [
  ofShards('kiwi_shards', 'gauge', 'Shards of the cluster (on shard 0).', ({ count }) => count),
  ofShards(
    'kiwi_rebalance_pending_moves',
    'gauge',
    'Moves that "kiwi rebalance" would make or finish (on shard 0).',
    ({ pendingMoves }) => pendingMoves,
  ),
  single(
    'kiwi_shard_process_hangs_total',
    'counter',
    'Times that the process of this shard was replaced on this machine because it hung.',
    ({ raft }) => raft.hangs ?? null,
  ),
];
