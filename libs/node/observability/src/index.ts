export { AuditLog } from './logging/audit-log.ts';
export { createLogger } from './logging/create-logger.ts';
export type { RootLogger } from './logging/create-logger.ts';
export { logEventTable } from './logging/log-event-table.ts';
export {
  bytesBounds,
  commandSecondsBounds,
  countBounds,
  FastHistogram,
  fsyncSecondsBounds,
} from './metrics/histogram.ts';
export { KiwiMetrics } from './metrics/kiwi-metrics.ts';
export { metricTable } from './metrics/table/metric-table.ts';
export type {
  AccessSample,
  BackupSample,
  CertificateFault,
  CertificateFaults,
  ClientSample,
  ClockSample,
  CommandSample,
  ComparisonSample,
  DataSample,
  FeedSample,
  FollowingSample,
  IndexSample,
  LogSample,
  MetricsSource,
  DiskHealthSample,
  PersistenceSample,
  RaftSample,
  ShardsSample,
  StorageSample,
} from './metrics/metrics-source.ts';
