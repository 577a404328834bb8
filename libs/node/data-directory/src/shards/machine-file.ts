import { join } from 'node:path';
import { messageOf, StorageError } from '@kiwi/kernel';
import { foundingCountOf, votersOf } from '@kiwi/sharding';
import type { ClusterMap, PinnedList } from '@kiwi/sharding';
import { ensurePrivate, exists } from '../disk/disk.ts';
import { realDisk } from '../disk/real-disk.ts';
import { dataFiles, folderPrefixes } from '../layout.ts';

/** The fields of the earlier formats are among those of this one. */
const newestFormat = 3;

/** What a machine with shards keeps beside their data. */
export interface MachineFile {
  readonly machine: number;
  /**
   * The first voters of each shard with which the cluster was founded. A machine that joined later,
   * or began without shards, has empty lists.
   */
  readonly founders: readonly (readonly number[])[];
  readonly map: ClusterMap;
  /** It is missing in the files of earlier releases. */
  readonly pinnedDatabases?: PinnedList;
  /** Whether the directory was that of a node without shards. */
  readonly isAdopted?: boolean;
}

export function foundingFile(machine: number, map: ClusterMap): MachineFile {
  return { machine, founders: map.shards.map(votersOf), map };
}

/** A machine that joins has guessed the number of shards, so its lists follow the map. */
export function withMap(file: MachineFile, map: ClusterMap): MachineFile {
  const founders = Array.from({ length: foundingCountOf(map) }, (_, i) => file.founders[i] ?? []);
  return { ...file, founders, map };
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
    if (![1, 2, newestFormat].some((one) => one === format)) {
      throw new Error(`it has the format ${String(format)}`);
    }
    if (file.founders.length !== foundingCountOf(file.map)) throw new Error('it is incomplete');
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
  await disk.replaceFile(
    join(directory, dataFiles.machine),
    `${JSON.stringify({ format: newestFormat, ...file })}\n`,
  );
}

export function mismatch(text: string): StorageError {
  return new StorageError('KIWI_SHARDS_MISMATCH', text);
}

export function shardDirectory(dataDirectory: string, shard: number): string {
  return join(dataDirectory, `${folderPrefixes.shard}${shard}`);
}

/** The data of a shard's member. A shard that returns to a machine gets a new directory. */
export function memberDirectory(dataDirectory: string, shard: number, memberId: number): string {
  return join(shardDirectory(dataDirectory, shard), `${folderPrefixes.member}${memberId}`);
}

/** The ids of the members of a shard that have a directory. Only the highest one is in use. */
export async function storedMemberIds(
  dataDirectory: string,
  shard: number,
  disk = realDisk,
): Promise<number[]> {
  const directory = shardDirectory(dataDirectory, shard);
  const names = (await exists(disk, directory)) ? await disk.list(directory) : [];
  const pattern = new RegExp(`^${folderPrefixes.member}(\\d+)$`);
  return names.flatMap((name) => pattern.exec(name)?.[1] ?? []).map(Number);
}
