import { join } from 'node:path';
import { foundingMachines, ownMachine } from '@kiwi/cluster-config';
import type { Configuration } from '@kiwi/cluster-config';
import { ConfigError } from '@kiwi/kernel';
import type { Logger } from '@kiwi/kernel';
import {
  allShards,
  foundingCountOf,
  foundingMap,
  generationOf,
  isPinnedBySetting,
  isSamePinned,
  pinnedText,
  shardsMax,
  withMachine,
} from '@kiwi/sharding';
import type { ClusterMap } from '@kiwi/sharding';
import { exists } from '../disk/disk.ts';
import type { DataWorld, Disk } from '../disk/disk.ts';
import { markNewDirectory } from '../files/marks.ts';
import { checkNotSuperseded } from '../files/superseded.ts';
import { dataFiles } from '../layout.ts';
import { adoptedFile, moveIntoFirstShard } from './adoption.ts';
import {
  foundingFile,
  mismatch,
  readMachineFile,
  shardDirectory,
  storedMemberIds,
  writeMachineFile,
} from './machine-file.ts';
import type { MachineFile } from './machine-file.ts';

/** Whether the machine needs a supervisor. One that has had shards keeps it, even with one. */
export async function hasShards(
  { cluster, dataDirectory }: Configuration,
  disk: Disk,
): Promise<boolean> {
  if (cluster.shards > 1) return true;
  const has = (name: string) => exists(disk, join(dataDirectory, name));
  // An adoption that has not moved the log has changed nothing.
  return (await has(dataFiles.machine)) && !(await has(dataFiles.log));
}

/**
 * Prepares the data directory for a node that runs without a supervisor.
 * @throws StorageError when its data need one
 */
export async function openWithoutShards(configuration: Configuration, disk: Disk): Promise<void> {
  const { dataDirectory } = configuration;
  if (await hasShards(configuration, disk))
    throw mismatch(`${dataDirectory} holds shards. Start it with "kiwi serve".`);
  await checkNotSuperseded(dataDirectory, disk);
  const unfinished = join(dataDirectory, dataFiles.machine);
  if (await exists(disk, unfinished)) await disk.remove(unfinished);
}

/**
 * Prepares the data directory for the processes of shards. It reads or creates the file of the
 * machine, and enters the present addresses, zone and number of processes. It adopts the data of a
 * node without shards.
 *
 * @throws KiwiError when the directory does not fit the configuration
 */
export async function openMachine(
  configuration: Configuration,
  world: DataWorld,
  logger: Logger,
): Promise<MachineFile> {
  const { disk } = world;
  const { cluster, dataDirectory } = configuration;
  await checkNotSuperseded(dataDirectory, disk);
  const found = await readMachineFile(dataDirectory, disk);
  const hasLog = await exists(disk, join(dataDirectory, dataFiles.log));
  if (found === null && !hasLog) await markNewDirectory(dataDirectory, disk);
  const stored = hasLog
    ? await adoptedFile(configuration, world, logger)
    : keptOrFounded(found, configuration);
  checkFit(configuration, stored);
  const map = withOwnMachine(stored.map, configuration);
  const file = { ...stored, map, pinnedDatabases: cluster.pinnedDatabases };
  await writeMachineFile(dataDirectory, file, disk).catch((error: NodeJS.ErrnoException) => {
    // A machine must start on a full volume, so that its operator can delete keys.
    if (error.code !== 'ENOSPC' || JSON.stringify(file) !== JSON.stringify(found)) throw error;
  });
  if (file.isAdopted === true) await moveIntoFirstShard(configuration, disk, logger);
  await deleteRetiredShards(configuration, map, disk);
  return file;
}

function keptOrFounded(found: MachineFile | null, configuration: Configuration): MachineFile {
  const { nodeId, shards, replicas } = configuration.cluster;
  if (found === null)
    return foundingFile(nodeId, foundingMap(foundingMachines(configuration), shards, replicas));
  if (found.map.machines.length > 0) return found;
  // A machine that still waits to be added may correct its number of shards.
  return { ...joiningFile(configuration), machine: found.machine };
}

/** The file of a machine that takes its map from the other machines. */
export function joiningFile({ cluster }: Configuration): MachineFile {
  const { nodeId, shards, replicas, pinnedDatabases } = cluster;
  return { ...foundingFile(nodeId, foundingMap([], shards, replicas)), pinnedDatabases };
}

function checkFit({ cluster, server, dataDirectory }: Configuration, stored: MachineFile): void {
  const { machine, map, pinnedDatabases = [] } = stored;
  if (machine !== cluster.nodeId) {
    throw mismatch(`${dataDirectory} belongs to node ${machine}, not to node ${cluster.nodeId}.`);
  }
  const groups = map.shards.length;
  if (cluster.shards < groups) {
    throw mismatch(
      `${dataDirectory} belongs to a cluster with ${groups} shards, so cluster.shards = ` +
        `${cluster.shards} is too low. Start it with ${groups}, run "kiwi reshard ` +
        `${cluster.shards}", and lower the setting when that has ended (docs/operating/shards.md).`,
    );
  }
  // A machine with a wrong list never learns the id of its cluster, so it may correct the list.
  const isBound = map.clusterId !== '' && isPinnedBySetting(map);
  if (isBound && !isSamePinned(pinnedDatabases, cluster.pinnedDatabases)) {
    throw mismatch(
      `${dataDirectory} was created with cluster.pinned_databases = ${pinnedText(pinnedDatabases)}, ` +
        `not ${pinnedText(cluster.pinnedDatabases)}. Start it with that list. "kiwi pin" and ` +
        '"kiwi unpin" change the list of a running cluster.',
    );
  }
  // The configuration demands these only for several shards, because it cannot see the directory.
  const lacksSecret = cluster.enabled && cluster.secret + cluster.secretFile === '';
  if (lacksSecret || server.port === 0 || !server.tcp) {
    const need = lacksSecret ? 'cluster.secret or cluster.secret_file' : 'a fixed TCP port';
    const text = `${dataDirectory} has had several shards, so it still needs ${need}.`;
    throw new ConfigError('KIWI_CONFIG_INVALID', text);
  }
}

function withOwnMachine(map: ClusterMap, configuration: Configuration): ClusterMap {
  const { nodeId, shards } = configuration.cluster;
  const known = map.machines.find(({ id }) => id === nodeId);
  if (known === undefined) return map;
  const present = {
    ...ownMachine(configuration),
    isLeaving: known.isLeaving,
    version: known.version,
    joinedAsStandby: known.joinedAsStandby,
    processes: shards === foundingCountOf(map) ? undefined : shards,
  };
  if (JSON.stringify(present) === JSON.stringify(known)) return map;
  return withMachine(map, { ...present, version: known.version + 1 });
}

/** A process deletes the data of its retired group itself, unless the setting has fallen first. */
async function deleteRetiredShards(
  { cluster, dataDirectory }: Configuration,
  { generation = 0 }: ClusterMap,
  disk: Disk,
): Promise<void> {
  if (generation === 0) return;
  const names = await disk.list(dataDirectory);
  for (const shard of allShards(shardsMax).slice(cluster.shards)) {
    if (!names.includes(shardDirectory('', shard))) continue;
    const ids = await storedMemberIds(dataDirectory, shard, disk);
    // A crash may have kept the founding of a later group out of the file.
    if (ids.some((id) => generationOf(id) > generation)) continue;
    await disk.removeAll(shardDirectory(dataDirectory, shard));
  }
}
