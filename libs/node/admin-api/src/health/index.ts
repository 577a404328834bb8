export {
  backupStateOf,
  combineReports,
  differencesOf,
  hasAnswered,
  hasSlowDisk,
  isAlive,
  isLeader,
  lagOf,
  rebuildOf,
  storageStateOf,
} from './cluster-view.ts';
export type { BackupState, ClusterView, MemberView, StorageState } from './cluster-view.ts';
export { examine, quorumOf } from './examine.ts';
export type { GroupHealth } from './examine.ts';
export { bySeverity, warning } from './finding.ts';
export type { Finding, FindingCode } from './finding.ts';
export { clusterHealth, examineMember, groupHealth } from './group-health.ts';
export { labelledMetrics, metricsOf, seriesOf, summedMetrics } from './metrics.ts';
export type { Metrics, Series } from './metrics.ts';
export { noReport } from './process-report.ts';
export type { IndexState, Member, NodeStatus, ProcessReport, Readiness } from './process-report.ts';
export { settingsFindings } from './settings-rules.ts';
export type { SettingsReport } from './settings-rules.ts';
