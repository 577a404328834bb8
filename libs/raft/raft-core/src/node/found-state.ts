import type { StoredLog } from '../core/stored-state.ts';
import type { LogIndex, SnapshotMeta } from '../core/types.ts';
import { RaftError } from '../errors.ts';
import type { NodeOptions } from './raft-node-options.ts';

/** The state from which a driver starts. */
export interface FoundState {
  readonly stored: StoredLog;
  /** The newest snapshot, from which the state machine was loaded, or null. */
  readonly snapshot: SnapshotMeta | null;
  /** The state machine's progress in an earlier driver, or null at the start of the node. */
  readonly state: RetainedState | null;
  /** The index of a state on disk at the start of the node, unless a snapshot has replaced it. */
  readonly diskIndex?: LogIndex;
}

/** What remains of a driver that ended because its storage failed. */
interface RetainedState {
  /**
   * Index up to which the state machine has applied the log. It may be beyond the end of the stored
   * log, because entries that are durable on others are committed and may be applied before they
   * are durable here.
   */
  readonly index: LogIndex;
  readonly bytesSinceSnapshot: number;
}

/** Opens the snapshots beside a state on disk, and finds out which of the two is newer. */
export async function findStateOnDisk(
  options: NodeOptions,
  stored: StoredLog,
): Promise<FoundState> {
  const index = options.lastApplied ?? (await options.stateMachine.readAppliedIndex?.());
  if (index === undefined || !Number.isSafeInteger(index) || index < 0) {
    refuse(`the applied index must be a whole number from 0, not ${index} (${typeof index})`);
  }
  const snapshot = (await options.snapshots?.store.openKeeping?.(index)) ?? null;
  if (snapshot !== null && index <= snapshot.index) return { stored, snapshot, state: null };
  if (index > stored.lastIndex) {
    refuse(
      `the state machine has applied entry ${index}, but the log ends with ${stored.lastIndex}: the log was lost, or the state is that of another node`,
    );
  }
  // A state on disk gets only durable entries, so the stored ones up to there are committed.
  const commitIndex = Math.max(stored.hardState.commitIndex, index);
  const hardState = { ...stored.hardState, commitIndex };
  return { stored: { ...stored, hardState }, snapshot, state: null, diskIndex: index };
}

/** Refuses a start at which the node would have forgotten its votes or a part of its state. */
export function checkComplete(options: NodeOptions, found: FoundState): void {
  const { stored, snapshot, diskIndex = 0 } = found;
  if (options.members === undefined && stored.memberships.length === 0 && snapshot === null) {
    refuse(
      `the log of ${options.id} names no members. Call foundCluster once for a new cluster, or ` +
        'pass members: [] to join one, or to be rebuilt after the loss of the log',
    );
  }
  if (options.snapshots === undefined && stored.firstIndex > diskIndex + 1) {
    refuse(
      `the log begins with entry ${stored.firstIndex}, so the node needs the option snapshots`,
    );
  }
}

function refuse(text: string): never {
  throw new RaftError('RAFT_INVALID_CONFIG', text);
}
