import { singleOf } from './metric-definition.ts';
import type { MetricDefinition } from './metric-definition.ts';

const ofShards = singleOf(({ shards }) => shards ?? null);

/** A cluster with shards as a whole. */
export const shardMetrics: readonly MetricDefinition[] = [
  ofShards('kiwi_shards', 'gauge', 'Shards of the cluster (on shard 0).', ({ count }) => count),
  ofShards(
    'kiwi_rebalance_pending_moves',
    'gauge',
    'Moves that "kiwi rebalance" would make or finish (on shard 0).',
    ({ pendingMoves }) => pendingMoves,
  ),
];
