import { ageMutants } from './catalog/age-mutants.ts';
import { backupMutants } from './catalog/backup-mutants.ts';
import { backupTargetMutants } from './catalog/backup-target-mutants.ts';
import { changeMutants } from './catalog/change-mutants.ts';
import { checkpointMutants, diskMutants } from './catalog/disk-mutants.ts';
import { laneMutants } from './catalog/lane-mutants.ts';
import { loanMutants } from './catalog/loan-mutants.ts';
import { clockMutants, expiryMutants } from './catalog/time-mutants.ts';
import { dataMutants, scriptMutants } from './catalog/data-mutants.ts';
import { definitionMutants } from './catalog/definition-mutants.ts';
import { directoryMutants } from './catalog/directory-mutants.ts';
import { feedMutants } from './catalog/feed-mutants.ts';
import { followerCommitMutants } from './catalog/follower-commit-mutants.ts';
import { forwardingMutants, pinnedMutants } from './catalog/forwarding-mutants.ts';
import { memberMutants } from './catalog/member-mutants.ts';
import { memoryMutants } from './catalog/memory-mutants.ts';
import { messageMutants } from './catalog/message-mutants.ts';
import { gateMutants } from './catalog/gate-mutants.ts';
import { moveMutants } from './catalog/move-mutants.ts';
import { movedBackupMutants } from './catalog/moved-backup-mutants.ts';
import { movedClientMutants } from './catalog/moved-client-mutants.ts';
import { removalMutants } from './catalog/removal-mutants.ts';
import { replicaCallMutants } from './catalog/replica-call-mutants.ts';
import { replicaMachineMutants } from './catalog/replica-machine-mutants.ts';
import { replicaRecoveryMutants } from './catalog/replica-recovery-mutants.ts';
import { reshardedReaderMutants } from './catalog/resharded-reader-mutants.ts';
import { searchMutants } from './catalog/search-mutants.ts';
import { sessionMutants } from './catalog/session-mutants.ts';
import { impatientMutants } from './catalog/impatient-mutants.ts';
import { connectionMutants } from './catalog/connection-mutants.ts';
import { slownessMutants, totalsMutants } from './catalog/slowness-mutants.ts';
import { cachingMutants } from './catalog/caching-mutants.ts';
import { operatorMutants } from './catalog/operator-mutants.ts';
import { parameterMutants } from './catalog/parameter-mutants.ts';
import { tokenMutants } from './catalog/token-mutants.ts';
import { siteMutants } from './catalog/site-mutants.ts';
import { upgradeMutants } from './catalog/upgrade-mutants.ts';
import { userMutants } from './catalog/user-mutants.ts';
import { volumeMutants } from './catalog/volume-mutants.ts';
import { waitingMutants } from './catalog/waiting-mutants.ts';
import type { Mutant } from './mutant.ts';

/** All mutants that must be found. */
export const allMutants: readonly Mutant[] = [
  sessionMutants,
  followerCommitMutants,
  forwardingMutants,
  laneMutants,
  loanMutants,
  pinnedMutants,
  tokenMutants,
  removalMutants,
  waitingMutants,
  feedMutants,
  definitionMutants,
  gateMutants,
  moveMutants,
  changeMutants,
  movedClientMutants,
  movedBackupMutants,
  reshardedReaderMutants,
  backupMutants,
  backupTargetMutants,
  memberMutants,
  directoryMutants,
  upgradeMutants,
  siteMutants,
  operatorMutants,
  volumeMutants,
  cachingMutants,
  expiryMutants,
  userMutants,
  parameterMutants,
  clockMutants,
  dataMutants,
  scriptMutants,
  diskMutants,
  slownessMutants,
  connectionMutants,
  impatientMutants,
  totalsMutants,
  messageMutants,
  checkpointMutants,
  searchMutants,
  memoryMutants,
  ageMutants,
  replicaCallMutants,
  replicaMachineMutants,
  replicaRecoveryMutants,
].flat();
