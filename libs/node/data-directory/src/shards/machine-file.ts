import { join } from 'node:path';
import { foundingMachines, ownMachine } from '@kiwi/cluster-config';
import type { Configuration } from '@kiwi/cluster-config';
import { messageOf, StorageError } from '@kiwi/kernel';
import { foundingMap, isSamePinned, pinnedText, votersOf, withMachine } from '@kiwi/sharding';
import type { ClusterMap, Machine, PinnedList } from '@kiwi/sharding';
import { ensurePrivate, exists } from '../disk/disk.ts';
import { realDisk } from '../disk/real-disk.ts';
import { dataFiles, folderPrefixes } from '../layout.ts';

const plainFormat = 1;
/** Earlier releases refuse this one, because they would spread the keys of pinned databases. */
const formatWithPinned = 2;

/** What a machine with shards keeps beside their data. */
export interface MachineFile {
  readonly machine: number;
  /** The first voters of each shard. Empty lists on a machine that joined later. */
  readonly founders: readonly (readonly number[])[];
  readonly map: ClusterMap;
  /** It is missing in the files of earlier releases. */
  readonly pinnedDatabases?: PinnedList;
}

/**
 * Reads or creates the file, and enters the present addresses and zone of this machine.
 * @throws StorageError when the directory belongs to another machine, or to a cluster with another
 *   number of shards or other pinned databases
 */
export async function openMachineFile(
  configuration: Configuration,
  disk = realDisk,
): Promise<MachineFile> {
  const { cluster, dataDirectory } = configuration;
  await checkShardCount(configuration, disk);
  const found = await readMachineFile(dataDirectory, disk);
  const stored =
    found ??
    foundingFile(
      cluster.nodeId,
      foundingMap(foundingMachines(configuration), cluster.shards, cluster.replicas),
    );
  if (stored.machine !== cluster.nodeId) {
    throw mismatch(
      `${dataDirectory} belongs to node ${stored.machine}, not to node ${cluster.nodeId}.`,
    );
  }
  checkPinned(configuration, stored);
  const map = withOwnMachine(stored.map, ownMachine(configuration));
  const file = { ...stored, map, pinnedDatabases: cluster.pinnedDatabases };
  await writeMachineFile(dataDirectory, file, disk).catch((error: NodeJS.ErrnoException) => {
    // A machine must start on a full volume, so that its operator can delete keys.
    if (error.code !== 'ENOSPC' || JSON.stringify(file) !== JSON.stringify(found)) throw error;
  });
  return file;
}

/** A machine with a wrong list never learns the id of its cluster, so it may correct the list. */
function checkPinned({ cluster, dataDirectory }: Configuration, stored: MachineFile): void {
  const { map, pinnedDatabases = [] } = stored;
  if (map.clusterId === '' || isSamePinned(pinnedDatabases, cluster.pinnedDatabases)) return;
  throw mismatch(
    `${dataDirectory} was created with cluster.pinned_databases = ${pinnedText(pinnedDatabases)}, ` +
      `not ${pinnedText(cluster.pinnedDatabases)}. To change the list, move the data to a new ` +
      'cluster (docs/shards.md).',
  );
}

export function foundingFile(machine: number, map: ClusterMap): MachineFile {
  return { machine, founders: map.shards.map(votersOf), map };
}

/** @throws StorageError when the stored data has another number of shards than is configured */
export async function checkShardCount(
  { cluster, dataDirectory }: Configuration,
  disk = realDisk,
): Promise<void> {
  const stored = (await exists(disk, join(dataDirectory, dataFiles.log)))
    ? 1
    : (await readMachineFile(dataDirectory, disk))?.map.shards.length;
  if (stored === undefined || stored === cluster.shards) return;
  throw mismatch(
    `${dataDirectory} was created with cluster.shards = ${stored}, not ${cluster.shards}. ` +
      'To change the number, move the data to a new cluster (docs/shards.md).',
  );
}

/** Null if there is none. */
export async function readMachineFile(
  directory: string,
  disk = realDisk,
): Promise<MachineFile | null> {
  const path = join(directory, dataFiles.machine);
  if (!(await exists(disk, path))) return null;
  try {
    const text = String(await disk.readFile(path));
    const { format, ...file } = JSON.parse(text) as MachineFile & { format: unknown };
    if (format !== plainFormat && format !== formatWithPinned) {
      throw new Error(`it has the format ${String(format)}`);
    }
    if (file.founders.length !== file.map.shards.length) throw new Error('it is incomplete');
    return file;
  } catch (cause) {
    const text = `${path} cannot be read: ${messageOf(cause)}`;
    throw new StorageError('KIWI_STORAGE_FORMAT', text, { cause });
  }
}

export async function writeMachineFile(
  directory: string,
  file: MachineFile,
  disk = realDisk,
): Promise<void> {
  await ensurePrivate(disk, directory);
  const format = (file.pinnedDatabases ?? []).length > 0 ? formatWithPinned : plainFormat;
  await disk.replaceFile(
    join(directory, dataFiles.machine),
    `${JSON.stringify({ format, ...file })}\n`,
  );
}

function withOwnMachine(map: ClusterMap, own: Machine): ClusterMap {
  const known = map.machines.find(({ id }) => id === own.id);
  if (known === undefined) return map;
  const present = { ...own, isLeaving: known.isLeaving, version: known.version };
  if (JSON.stringify(present) === JSON.stringify(known)) return map;
  return withMachine(map, { ...present, version: known.version + 1 });
}

function mismatch(text: string): StorageError {
  return new StorageError('KIWI_SHARDS_MISMATCH', text);
}

/** The data of a shard's member. A shard that returns to a machine gets a new directory. */
export function memberDirectory(dataDirectory: string, shard: number, memberId: number): string {
  const { shard: ofShard, member: ofMember } = folderPrefixes;
  return join(dataDirectory, `${ofShard}${shard}`, `${ofMember}${memberId}`);
}

/** The ids of the members of a shard that have a directory. Only the highest one is in use. */
export async function storedMemberIds(
  dataDirectory: string,
  shard: number,
  disk = realDisk,
): Promise<number[]> {
  const directory = join(dataDirectory, `${folderPrefixes.shard}${shard}`);
  const names = (await exists(disk, directory)) ? await disk.list(directory) : [];
  const pattern = new RegExp(`^${folderPrefixes.member}(\\d+)$`);
  return names.flatMap((name) => pattern.exec(name)?.[1] ?? []).map(Number);
}
