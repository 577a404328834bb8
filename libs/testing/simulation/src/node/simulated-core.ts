import { RaftCore } from '@kiwi/raft-core';
import type { Random, RaftConfig, StoredState } from '@kiwi/raft-core';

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
