import type { StoredLog } from '../ports/log-storage.ts';
import type { SnapshotMeta } from '../ports/snapshot-store.ts';
import type { LogIndex, Membership } from './types.ts';

/**
 * The state from which a core is restored: the opened storage, the members, and the progress of the
 * state machine.
 */
export interface StoredState extends StoredLog {
  /**
   * The members until the log contains others. Empty for a node that waits to be added to a
   * cluster.
   */
  readonly membership: Membership;
  /**
   * The newest snapshot, from which the state machine was loaded. Null or undefined when there is
   * none.
   */
  readonly snapshot?: SnapshotMeta | null;
  /**
   * Index up to which the state machine has applied the log. Default: that of the snapshot, or the
   * compaction point.
   */
  readonly lastApplied?: LogIndex | undefined;
}
