import { createHash } from 'node:crypto';
import { join } from 'node:path';
import { StorageError } from '@kiwi/kernel';
import { readText } from '../disk/disk.ts';
import type { Disk } from '../disk/disk.ts';
import { dataFiles } from '../layout.ts';

/**
 * The id of a cluster that takes over from another. Its first half is a digest of the old id, so
 * every member knows whom it supersedes, also one that joins or is rebuilt later.
 */
export function successorId(oldId: string, randomId: string): string {
  const digest = createHash('sha256').update(oldId).digest('hex');
  return `${digest.slice(0, 8)}-${digest.slice(8, 12)}-${digest.slice(12, 16)}${randomId.slice(18)}`;
}

export function isSuccessor(id: string, oldId: string): boolean {
  return oldId !== '' && id === successorId(oldId, id);
}

/** Keeps a machine from ever serving its data again. Returns the error with which it must stop. */
export async function markSuperseded(
  directory: string,
  successor: string,
  disk: Disk,
): Promise<StorageError> {
  // Without the file, the node learns the same again after its next start.
  await disk.replaceFile(join(directory, dataFiles.superseded), `${successor}\n`).catch(() => null);
  return supersededError(directory, successor);
}

/** @throws StorageError `KIWI_SUPERSEDED` */
export async function checkNotSuperseded(directory: string, disk: Disk): Promise<void> {
  const successor = await readText(disk, join(directory, dataFiles.superseded));
  if (successor !== null) throw supersededError(directory, successor.trim());
}

function supersededError(directory: string, successor: string): StorageError {
  return new StorageError(
    'KIWI_SUPERSEDED',
    `The cluster ${successor} has taken over from the cluster of ${directory}. To join it, start ` +
      'this node as a standby with an empty data directory. "kiwi restore" can still read the ' +
      'old one (docs/operating/standby.md).',
  );
}
