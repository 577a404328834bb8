import { feedMetrics } from './feed-metrics.ts';
import { indexMetrics } from './index-metrics.ts';
import { numbersOf, ofRaft } from './metric-definition.ts';
import type { MetricDefinition } from './metric-definition.ts';
import { persistenceMetrics, storageMetrics } from './persistence-metrics.ts';
import { raftMetrics } from './raft-metrics.ts';
import { serviceMetrics } from './service-metrics.ts';

const ofShards = numbersOf(({ shards }) => shards);
const ofResharding = numbersOf(({ shards }) => shards?.resharding);

/** A cluster with shards as a whole, and the process of one. */
const shardMetrics: readonly MetricDefinition[] = [
  ...ofShards({
    kiwi_shards: ['count', 'Shards that the cluster uses (on shard 0).'],
    kiwi_rebalance_pending_moves: [
      'pendingMoves',
      'Moves that "kiwi rebalance" would make or finish (on shard 0).',
    ],
    kiwi_resharding: [
      ({ resharding }) => resharding !== undefined,
      '1 while the number of shards changes (on shard 0).',
    ],
  }),
  ...ofResharding({
    kiwi_resharding_target_shards: ['to', 'Shards after the running change.'],
    kiwi_resharding_moved_slots: ['slotsMoved', 'Slots that the running change has moved.'],
    kiwi_resharding_pending_slots: ['slotsLeft', 'Slots that it has yet to move.'],
    kiwi_resharding_waiting: [({ waiting }) => waiting !== null, '1 while it makes no progress.'],
  }),
  ...ofRaft({
    kiwi_shard_slots: ['slots', 'Slots of this shard.'],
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
  ...indexMetrics,
  ...shardMetrics,
];
