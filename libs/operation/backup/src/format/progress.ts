import type { LogIndex } from '@kiwi/raft-core';
import { damagedError } from '../errors.ts';
import type { BackupTarget } from '../backup-target.ts';
import { encodeObject, parseOwn } from './claim.ts';
import { progressPath } from './names.ts';

/**
 * Says that every write acknowledged before a time is in the log up to an index. Without it, a
 * cluster that nobody wrote to would look like one whose backup had stopped.
 */
export interface Progress {
  readonly index: LogIndex;
  /** The leader's clock, in Unix ms. */
  readonly timeMs: number;
}

export function writeProgress(
  target: BackupTarget,
  clusterId: string,
  { index, timeMs }: Progress,
): Promise<void> {
  return target.write(progressPath, encodeObject({ clusterId, index, timeMs }));
}

/** Null when the backup does not say. @throws StorageError `KIWI_BACKUP_DAMAGED` */
export async function readProgress(
  target: BackupTarget,
  clusterId: string,
): Promise<Progress | null> {
  const bytes = await target.read(progressPath);
  if (bytes === null) return null;
  const { index, timeMs } = parseOwn(progressPath, bytes, clusterId);
  if (typeof index === 'number' && typeof timeMs === 'number') return { index, timeMs };
  throw damagedError(progressPath, 'does not say how far the backup reaches');
}
