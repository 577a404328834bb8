import { join } from 'node:path';
import { exists, readText } from '../disk/disk.ts';
import type { Disk } from '../disk/disk.ts';
import { dataFiles } from '../layout.ts';

/**
 * What a machine knows about the members that may still run Kiwi 1.4.
 *
 * - `unknown`: an earlier release has created the directory, which says nothing more.
 * - `without-secret`: a member has answered without the secret.
 * - `with-secret`: the cluster had its secret before the upgrade.
 * - `none`: the upgrade is over, or this release has created the directory.
 */
export type OlderPeersState = (typeof states)[number];
const states = ['unknown', 'without-secret', 'with-secret', 'none'] as const;

/** A file that cannot be understood admits nobody. */
export async function readOlderPeers(directory: string, disk: Disk): Promise<OlderPeersState> {
  const text = await readText(disk, join(directory, dataFiles.olderPeers)).catch(() => '');
  return text === null ? 'unknown' : (states.find((one) => one === text.trim()) ?? 'none');
}

export function writeOlderPeers(
  directory: string,
  state: OlderPeersState,
  disk: Disk,
): Promise<void> {
  return disk.replaceFile(join(directory, dataFiles.olderPeers), `${state}\n`);
}

/** A member that has only set its data aside keeps what it knows. */
export async function markWithoutOlderPeers(directory: string, disk: Disk): Promise<void> {
  if (await exists(disk, join(directory, dataFiles.olderPeers))) return;
  await writeOlderPeers(directory, 'none', disk);
}
