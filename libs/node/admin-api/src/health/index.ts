export { metricsOf } from './answers.ts';
export type { IndexState, Member, Metrics, NodeStatus, Readiness } from './answers.ts';
export {
  backupStateOf,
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
export { examine, examineMember } from './examine.ts';
export type { Finding } from './finding.ts';
export { causeOf } from './rebuild-rules.ts';
