import { StorageError } from '@kiwi/kernel';
import type { StoredLog } from '@kiwi/raft-core';

const checkpointCodes = [
  'KIWI_CHECKPOINT_CORRUPT',
  'KIWI_CHECKPOINT_LOST',
  'KIWI_CHECKPOINT_MALFORMED',
];
const damageCodes = ['KIWI_LOG_CORRUPT', 'KIWI_LOG_LOST', 'KIWI_DATA_LOST', ...checkpointCodes];

/** Whether an error means that the data on the disk is permanently unusable. */
export function isDamage(error: unknown): error is StorageError {
  return error instanceof StorageError && damageCodes.includes(error.code);
}

/** Whether the damage is in the checkpoint, which holds no vote and no acknowledgement. */
export function isCheckpointDamage(error: unknown): error is StorageError {
  return error instanceof StorageError && checkpointCodes.includes(error.code);
}

/**
 * Checks that log and checkpoint belong together. Each was found to be intact by itself, but one of
 * them may be missing.
 *
 * @param checkpointIndex index of the newest checkpoint, or null if there is none
 * @throws StorageError `KIWI_CHECKPOINT_LOST`, `KIWI_LOG_LOST`
 */
export function assertLogMatchesCheckpoint(log: StoredLog, checkpointIndex: number | null): void {
  const { firstIndex, lastIndex, hardState } = log;
  if (firstIndex - 1 > (checkpointIndex ?? 0)) {
    const there = checkpointIndex === null ? 'there is none' : `it ends with ${checkpointIndex}`;
    throw new StorageError(
      'KIWI_CHECKPOINT_LOST',
      `The log begins with entry ${firstIndex}, what came before is in a checkpoint, and ${there}: ` +
        'the files of the checkpoint were lost or replaced.',
      { details: { firstIndex, checkpointIndex } },
    );
  }
  // A node that received a checkpoint from another one has stored that node's term before.
  if (checkpointIndex !== null && lastIndex === 0 && hardState.term === 0) {
    throw new StorageError(
      'KIWI_LOG_LOST',
      `There is a checkpoint up to entry ${checkpointIndex}, and an empty log that has never been in use: ` +
        'the files of the log were lost, and with them for whom this node has voted.',
      { details: { checkpointIndex } },
    );
  }
}
