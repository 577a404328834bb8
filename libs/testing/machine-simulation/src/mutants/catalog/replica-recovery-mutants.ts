import * as cases from '../../replica/scenarios/recovery.ts';
import type { Mutant } from '../mutant.ts';

/** Mistakes in the disaster recovery of `@kiwi/replica`. */
export const replicaRecoveryMutants: readonly Mutant[] = [
  {
    name: 'replica-backup-lags',
    mistake: 'A backup lacks the writes that its member has not heard of.',
    scenario: cases.backupOfLaggard,
    file: 'libs/raft/replica/src/recovery/backup.ts',
    find: 'await catchUp(parts, signal);',
    replace: '',
  },
  {
    name: 'replica-backup-is-not-synced',
    mistake: 'A loss of power damages a finished backup.',
    scenario: cases.backupOfLaggard,
    file: 'libs/raft/replica/src/recovery/backup-file.ts',
    find: 'await file.sync();',
    replace: '',
  },
  {
    name: 'replica-recovery-keeps-cluster-id',
    mistake: 'Old members can talk to a recovered cluster.',
    scenario: cases.lastSurvivor,
    file: 'libs/raft/replica/src/recovery/recover-cluster.ts',
    find: 'randomUuid(world.random)',
    replace: 'clusterId',
  },
  {
    name: 'replica-recovery-splits-cluster',
    mistake: 'A member is recovered while its cluster has a leader.',
    scenario: cases.lastSurvivor,
    file: 'libs/raft/replica/src/recovery/recover-cluster.ts',
    find: 'await assertNoLeader(options, clusterId, plan);',
    replace: '',
  },
  {
    name: 'replica-hides-second-history',
    mistake: 'Nobody reports that old copies have begun a second history.',
    scenario: cases.secondHistory,
    file: 'libs/raft/replica/src/running-replica.ts',
    find: 'watchForks(parts);',
    replace: '',
  },
  {
    name: 'replica-removes-former-at-once',
    mistake: 'A missing mount and one failure stop the cluster for good.',
    scenario: cases.volumeReturns,
    file: 'libs/raft/replica/src/open-replica.ts',
    find: 'takesFormerId: true',
    replace: 'takesFormerId: false',
  },
  {
    name: 'replica-trusts-old-copy',
    mistake: 'A member votes with an old copy of its directory.',
    scenario: cases.oldCopy,
    file: 'libs/raft/replica/src/open-replica.ts',
    find: 'state.observer?.doAllKnowDirectories ?? false',
    replace: 'false',
  },
  {
    name: 'replica-moved-members-stay-apart',
    mistake: 'Members dial only the addresses in their logs.',
    scenario: cases.allMove,
    file: 'libs/raft/replica/src/members/addresses.ts',
    find: 'transport.alsoDial(id, address)',
    replace: 'return',
  },
];
