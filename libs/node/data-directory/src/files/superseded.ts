import { createHash } from 'node:crypto';
import { join } from 'node:path';
import { StorageError } from '@kiwi/kernel';
import { readText } from '../disk/disk.ts';
import type { Disk } from '../disk/disk.ts';
import { dataFiles } from '../layout.ts';

/** The first half of a UUID has this many characters. */
const digestLength = 18;
/** An id is part of every greeting, so it must not grow without a limit. */
const earlierDigestsMax = 7;

/**
 * The id of a cluster that takes over from another. Its first half is a digest of the old id, so
 * every member knows whom it supersedes, also one that joins or is rebuilt later. The digests in
 * the old id follow behind dots, for a site that returns after several failovers.
 */
export function successorId(oldId: string, randomId: string): string {
  const earlier = digestsIn(oldId).slice(0, earlierDigestsMax);
  return [digestOf(oldId) + randomId.slice(digestLength), ...earlier].join('.');
}

export function isSuccessor(id: string, oldId: string): boolean {
  return oldId !== '' && digestsIn(id).includes(digestOf(oldId));
}

function digestOf(id: string): string {
  const digest = createHash('sha256').update(id).digest('hex');
  return `${digest.slice(0, 8)}-${digest.slice(8, 12)}-${digest.slice(12, 16)}`;
}

/** The newest comes first. The id of a first cluster begins with random digits, which fit no id. */
function digestsIn(id: string): string[] {
  return id.split('.').map((part) => part.slice(0, digestLength));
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
