// Without these files, release 1.4 would give a directory the defaults of 0.1.
import { join } from 'node:path';
import { ensurePrivate, exists } from '../disk/disk.ts';
import type { Disk } from '../disk/disk.ts';
import { dataFiles } from '../layout.ts';
import { markWithoutOlderPeers } from './older-peers-file.ts';

export async function protectAfterRollback(dataDirectory: string, disk: Disk): Promise<void> {
  const path = join(dataDirectory, dataFiles.protected);
  if (await exists(disk, path)) return;
  await disk.replaceFile(path, 'This file keeps protected mode on after a rollback to 1.4.\n');
}

/** Marks a directory without data as one of this release, and creates it if necessary. */
export async function markNewDirectory(directory: string, disk: Disk): Promise<void> {
  const path = join(directory, dataFiles.extraPorts);
  // A member that has only set its data aside may still have peers of 1.4.
  if (await exists(disk, path)) return;
  await ensurePrivate(disk, directory);
  await markWithoutOlderPeers(directory, disk);
  await disk.replaceFile(path, 'This file keeps the extra ports open after a rollback to 1.4.\n');
}
