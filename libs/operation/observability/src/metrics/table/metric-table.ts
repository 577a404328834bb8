import type { MetricDefinition } from './metric-definition.ts';
import { persistenceMetrics } from './persistence-metrics.ts';
import { raftMetrics } from './raft-metrics.ts';
import { serviceMetrics } from './service-metrics.ts';
import { shardMetrics } from './shard-metrics.ts';
import { storageMetrics } from './storage-metrics.ts';

/** All of Kiwi's metrics in the order of the exposition. */
export const metricTable: readonly MetricDefinition[] = [
  ...raftMetrics,
  ...persistenceMetrics,
  ...storageMetrics,
  ...serviceMetrics,
  ...shardMetrics,
];
