import { join } from 'node:path';
import type { Configuration } from '@kiwi/cluster-config';
import { KiwiError } from '@kiwi/kernel';
import type { Logger } from '@kiwi/kernel';
import { decodeMembership } from '@kiwi/raft-core';
import { exists } from '../disk/disk.ts';
import type { DataWorld, Disk } from '../disk/disk.ts';
import { ClusterIdFile, readFirstMembers } from '../files/node-files.ts';
import { dataFiles, folderPrefixes } from '../layout.ts';
import { readMachineFile } from '../shards/machine-file.ts';

/** A folder `log` alone proves nothing, because an operator may keep log files in one. */
const signsOfData = [
  dataFiles.machine,
  dataFiles.rebuilt,
  dataFiles.checkpoint,
  join(dataFiles.log, 'CURRENT'),
];

/** A directory that cannot be read is that of another user, or fails with a better error later. */
export async function holdsData(disk: Disk, directory: string): Promise<boolean> {
  const has = (name: string) => exists(disk, join(directory, name)).catch(() => false);
  return (await Promise.all(signsOfData.map(has))).includes(true);
}

export function nodeDirectory(parent: string, id: number): string {
  return join(parent, `${folderPrefixes.node}${id}`);
}

/** The ids of the members that keep data in a directory, in ascending order. */
export async function nodesIn(disk: Disk, directory: string): Promise<number[]> {
  const pattern = new RegExp(`^${folderPrefixes.node}(\\d+)$`);
  const names = await disk.list(directory).catch(() => []);
  const ids = names.flatMap((name) => pattern.exec(name)?.[1] ?? []).map(Number);
  const hold = await Promise.all(ids.map((id) => holdsData(disk, nodeDirectory(directory, id))));
  return ids.filter((_, i) => hold[i]).sort((a, b) => a - b);
}

/** The members that the small files name, which a running node lets others read. */
export async function listedMembers(disk: Disk, directory: string): Promise<number[]> {
  const file = await readMachineFile(directory, disk);
  const members = file?.map.machines ?? (await readFirstMembers(directory, disk));
  return members.map(({ id }) => Number(id));
}

/** The cluster to which the data of a node belong. It is empty until the node has met a leader. */
export async function storedClusterId(directory: string, disk: Disk): Promise<string> {
  const file = await readMachineFile(directory, disk);
  return file?.map.clusterId || (await ClusterIdFile.open(directory, disk)).id;
}

/** Whose data are in `cluster.data_dir` itself, and the members of their cluster. Lock it first. */
export async function ownerOfData(
  { cluster }: Configuration,
  { disk, clock: { wallClock } }: DataWorld,
  logger: Logger,
): Promise<{ owner: number; members: readonly number[] }> {
  const { dataDir, nodeId, logEngine: engine } = cluster;
  const listed = await listedMembers(disk, dataDir);
  const file = await readMachineFile(dataDir, disk);
  if (file !== null) return { owner: file.machine, members: listed };
  const directory = join(dataDir, dataFiles.log);
  const log = await disk.logStorage({ directory, engine, logger, wallClock });
  const last = (await log.open()).memberships.at(-1);
  const claim = log.identity.owner;
  await log.close();
  const members = last ? decodeMembership(last.data).members.map(({ id }) => Number(id)) : listed;
  // No node has claimed the result of a restore yet.
  const owner = Number(
    claim?.nodeId ?? (members.includes(nodeId) ? nodeId : (members[0] ?? nodeId)),
  );
  return { owner, members: members.length > 0 ? members : [owner] };
}

/** Ask this last: it takes the lock for a moment, and a node that starts just then would fail. */
export async function isInUse(disk: Disk, directory: string, logger: Logger): Promise<boolean> {
  try {
    (await disk.lock?.(directory, logger))?.release();
    return false;
  } catch (error) {
    if (isLockedError(error)) return true;
    throw error;
  }
}

export const isLockedError = (error: unknown): boolean =>
  error instanceof KiwiError && error.code === 'KIWI_STORAGE_LOCKED';
