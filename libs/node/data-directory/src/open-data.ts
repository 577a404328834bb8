import { join } from 'node:path';
import { decodeCheckpointMeta } from '@kiwi/checkpoint';
import { CheckpointStorage } from '@kiwi/checkpoint-storage';
import type { Configuration } from '@kiwi/cluster-config';
import { release } from '@kiwi/kernel';
import type { Logger, Randomness, StorageError } from '@kiwi/kernel';
import type { DirectoryId, LogStorage, StoredLog } from '@kiwi/raft-core';
import { assertLogMatchesCheckpoint } from './damage.ts';
import type { DataWorld, Disk } from './disk/disk.ts';
import { ClusterIdFile } from './files/node-files.ts';
import { dataFiles } from './layout.ts';
import { OpenedStorage } from './opened-storage.ts';
import { RebuiltMark, RebuiltStorage } from './rebuilding/rebuilding.ts';
import { DamageNote, replaceDamaged } from './repair/replace-damaged.ts';
import type { Incarnation } from './repair/incarnation-repair.ts';
import type { FetchSpare } from './repair/replace-damaged.ts';
import { SpareCheckpoint } from './repair/spare-checkpoint.ts';
import { SpaceReserve } from './space-reserve.ts';

/**
 * What a node has found out about its directory when it opened it.
 *
 * - `own`: it has the node's data, or it is new and no member knows of any data.
 * - `lacking`: it is new, and another member has said that the cluster has data.
 * - `cleared`: the node is being rebuilt, and does not know the members of its cluster until the
 *   leader sends them; see `RebuiltMark`.
 */
export type DirectoryOrigin = 'own' | 'lacking' | 'cleared';

export interface NodeData extends Incarnation {
  readonly storage: LogStorage & Pick<OpenedStorage, 'keepsEntries' | 'onWrite'>;
  readonly reserve: SpaceReserve | null;
  readonly checkpoints: CheckpointStorage;
  readonly damageNote: DamageNote;
  readonly spare: SpareCheckpoint;
  readonly logDirectory: string;
  readonly directoryId: DirectoryId;
  /** The directory was empty, or has not seen an election yet. */
  readonly isNew: boolean;
  readonly origin: DirectoryOrigin;
}

/**
 * Opens or creates the data directory for this node only.
 * @param findCluster asks the other members whether the cluster of an unused directory has data
 * @param fetch gets another member's checkpoint, if the node's own is known to be damaged
 * @param found the damage of the checkpoint that the previous attempt to start has found
 * @throws StorageError when another process uses it, when it belongs to another node, or when its
 *   content cannot be read
 */
export async function openData(
  configuration: Configuration,
  world: OpeningWorld,
  logger: Logger,
  findCluster: () => Promise<boolean>,
  fetch: FetchSpare = () => Promise.resolve(),
  found: StorageError | null = null,
): Promise<NodeData> {
  const { dataDirectory, cluster } = configuration;
  await keepPrivate(world.disk, dataDirectory, logger);
  const reserve = await SpaceReserve.open(dataDirectory, world.disk, cluster.shards);
  const open = () =>
    openFiles(configuration, world, logger, { findCluster, fetch, found, reserve });
  return reserve === null ? open() : reserve.lendTo(open);
}

type OpeningWorld = DataWorld & { readonly random: Pick<Randomness, 'next'> };

interface Opening extends Pick<NodeData, 'reserve'> {
  readonly findCluster: () => Promise<boolean>;
  readonly fetch: FetchSpare;
  readonly found: StorageError | null;
}

async function openFiles(
  { dataDirectory, cluster }: Configuration,
  world: OpeningWorld,
  logger: Logger,
  { findCluster, fetch, found, reserve }: Opening,
): Promise<NodeData> {
  const { disk, clock } = world;
  const logDirectory = join(dataDirectory, dataFiles.log);
  const storage = await disk.logStorage({
    directory: logDirectory,
    engine: cluster.logEngine,
    slackBytes: reserve?.slackBytes ?? Infinity,
    logger,
    wallClock: clock.wallClock,
  });
  // The lock of the log prevents a second process from using the whole directory.
  let stored = await storage.open();
  try {
    const nodeId = String(cluster.nodeId);
    storage.identity.check({ nodeId });
    const mark = new RebuiltMark(dataDirectory, disk);
    const isMarked = await mark.isThere();
    let origin: DirectoryOrigin = isMarked && stored.memberships.length === 0 ? 'cleared' : 'own';
    const wasNeverUsed = stored.lastIndex === 0 && stored.hardState.term === 0;
    if (wasNeverUsed && origin === 'own' && (await findCluster())) origin = 'lacking';
    const damageNote = await DamageNote.open(dataDirectory, disk);
    const spare = new SpareCheckpoint(dataDirectory, world);
    const { id: clusterId } = await ClusterIdFile.open(dataDirectory, disk);
    const repair = { log: storage, stored, clusterId, note: damageNote, spare, fetch, logger };
    stored = await replaceDamaged({ ...repair, found });
    const checkpoints = await openCheckpoints(world, dataDirectory, stored, logger);
    try {
      // Nothing is written before all checks have passed, so a failed start leaves the data
      // unchanged.
      if (isMarked && origin !== 'cleared') await mark.remove();
      const directoryId = await storage.identity.directoryId(nodeId, world.random.next);
      const incarnation = await storage.identity.bumpIncarnation();
      if (wasNeverUsed && origin === 'cleared') stored = await mark.prepare(storage, stored);
      const opened =
        origin === 'cleared'
          ? new RebuiltStorage(storage, stored, mark)
          : new OpenedStorage(storage, stored);
      return {
        storage: opened,
        reserve,
        checkpoints,
        damageNote,
        spare,
        logDirectory,
        incarnation,
        raiseIncarnation: (above) => storage.identity.bumpIncarnation(above),
        directoryId,
        isNew: wasNeverUsed,
        origin,
      };
    } catch (error) {
      await checkpoints.close();
      throw error;
    }
  } catch (error) {
    await storage.close();
    throw error;
  }
}

/** Creates the directory if necessary. Only its owner may read it. */
async function keepPrivate(disk: Disk, directory: string, logger: Logger): Promise<void> {
  await disk.createDirectory(directory);
  // A directory that was mounted may belong to another user.
  await disk
    .makePrivate(directory)
    .catch((error: unknown) => logger.warn('data_directory_not_private', { directory, error }));
}

async function openCheckpoints(
  { disk, clock }: DataWorld,
  dataDirectory: string,
  stored: StoredLog,
  logger: Logger,
): Promise<CheckpointStorage> {
  const checkpoints = await CheckpointStorage.open({
    directory: join(dataDirectory, dataFiles.checkpoint),
    fileSystem: disk,
    clock,
    release,
    logger: logger.child({ component: 'checkpoint' }),
  });
  try {
    const { current } = checkpoints;
    const index = current === null ? null : decodeCheckpointMeta(current.meta).snapshot.index;
    assertLogMatchesCheckpoint(stored, index);
    return checkpoints;
  } catch (error) {
    await checkpoints.close();
    throw error;
  }
}
