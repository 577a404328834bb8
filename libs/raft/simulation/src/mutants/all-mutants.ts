import { ageMutants } from './age-mutants.ts';
import { directoryMutants } from './directory-mutants.ts';
import { electionMutants } from './election-mutants.ts';
import { followerCommitMutants } from './follower-commit-mutants.ts';
import { leaseMutants } from './lease-mutants.ts';
import { membershipMutants } from './membership-mutants.ts';
import type { Mutant } from './mutant.ts';
import { readMutants } from './read-mutants.ts';
import { replicationMutants } from './replication-mutants.ts';
import { snapshotMutants } from './snapshot-mutants.ts';
import { transferMutants } from './transfer-mutants.ts';

/** All mutants that must be found. */
export const allMutants: readonly Mutant[] = [
  ...electionMutants,
  ...replicationMutants,
  ...readMutants,
  ...followerCommitMutants,
  ...leaseMutants,
  ...membershipMutants,
  ...snapshotMutants,
  ...transferMutants,
  ...ageMutants,
  ...directoryMutants,
];
