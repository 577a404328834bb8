import { RaftCore } from '@kiwi/raft-core';
import type {
  Membership,
  RaftConfig,
  Random,
  SnapshotMeta,
  StoredState,
  Term,
} from '@kiwi/raft-core';
import type { SimulatedDisk } from '../disk/simulated-disk.ts';

/**
 * The part of a `RaftCore` that a driver uses. Wrap a core to test how the checker reacts to a bug.
 */
export type SimulatedCore = Pick<
  RaftCore,
  | 'step'
  | 'entries'
  | 'status'
  | 'role'
  | 'term'
  | 'leader'
  | 'lastIndex'
  | 'commitIndex'
  | 'appliedIndex'
  | 'membership'
  | 'membershipIndex'
  | 'holdsLeaseAt'
  | 'snapshotMeta'
>;

/** Creates the core of a node each time the node starts. */
export type CoreFactory = (
  config: RaftConfig,
  stored: StoredState,
  random: Random,
) => SimulatedCore;

/** The real core. */
export const raftCoreFactory: CoreFactory = (config, stored, random) =>
  RaftCore.restore(config, stored, random);

/** What a starting core receives from the disk. */
export function restoredState(
  { log, durableHardState: hardState }: SimulatedDisk,
  snapshot: SnapshotMeta | null,
  membership: Membership,
): StoredState {
  const { firstIndex, lastIndex, memberships } = log;
  const terms: { term: Term; firstIndex: number }[] = [];
  for (const { term, index } of log.entries) {
    if (terms.at(-1)?.term !== term) terms.push({ term, firstIndex: index });
  }
  const compactedTerm = log.termAt(firstIndex - 1) ?? 0;
  return {
    hardState,
    firstIndex,
    lastIndex,
    compactedTerm,
    terms,
    memberships,
    membership,
    snapshot,
  };
}
