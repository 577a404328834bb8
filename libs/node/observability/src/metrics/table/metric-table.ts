import { feedMetrics } from './feed-metrics.ts';
import { numbersOf, ofRaft } from './metric-definition.ts';
import type { MetricDefinition } from './metric-definition.ts';
import { persistenceMetrics, storageMetrics } from './persistence-metrics.ts';
import { raftMetrics } from './raft-metrics.ts';
import { serviceMetrics } from './service-metrics.ts';

const ofShards = numbersOf(({ shards }) => shards);

/** A cluster with shards as a whole, and the process of one. */
const shardMetrics: readonly MetricDefinition[] = [
  ...ofShards({
    kiwi_shards: ['count', 'Shards of the cluster (on shard 0).'],
    kiwi_rebalance_pending_moves: [
      'pendingMoves',
      'Moves that "kiwi rebalance" would make or finish (on shard 0).',
    ],
  }),
  ...ofRaft({
    kiwi_shard_process_hangs_total: [
      'hangs',
      'Times that the process of this shard was replaced on this machine because it hung.',
    ],
  }),
];

/** All of Kiwi's metrics in the order of the exposition. */
export const metricTable: readonly MetricDefinition[] = [
  ...raftMetrics,
  ...persistenceMetrics,
  ...storageMetrics,
  ...serviceMetrics,
  ...feedMetrics,
  ...shardMetrics,
];
