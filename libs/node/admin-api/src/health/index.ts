export { metricsOf } from './answers.ts';
export type { IndexState, Member, Metrics, NodeStatus, Readiness } from './answers.ts';
export {
  backupStateOf,
  clusterViewOf,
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
export type { Finding } from './finding.ts';
export { clusterHealth, examineMember, groupHealth } from './group-health.ts';
export { causeOf } from './rebuild-rules.ts';
export { settingsFindings } from './settings-rules.ts';
export type { SettingsReport } from './settings-rules.ts';
