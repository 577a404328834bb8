export { AdminView } from './admin-view.ts';
export { reportClusterPorts, startupLines } from './banner.ts';
export { ConsoleView } from './console-view.ts';
export { DiskWatch } from './disk-watch.ts';
export { hasMajorityWithSpace } from './majority-with-space.ts';
export { PersistenceReport } from './persistence-report.ts';
export { auditRecovery, logRaftEvents } from './raft-events.ts';
export { raftParameters, RedisNodeView } from './redis-node-view.ts';
export { ServerMetrics } from './server-metrics.ts';
