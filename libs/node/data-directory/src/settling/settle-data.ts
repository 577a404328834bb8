/**
 * The settings decide where in `cluster.data_dir` a node looks for its data. So that no change of
 * them hides data, a node without any of its own adopts those that it finds, or refuses to start.
 * A node that has its own starts, unless an earlier release has used another directory.
 */
import { join, resolve } from 'node:path';
import { ownMember } from '@kiwi/cluster-config';
import type { Configuration } from '@kiwi/cluster-config';
import { StorageError } from '@kiwi/kernel';
import type { Logger } from '@kiwi/kernel';
import { exists } from '../disk/disk.ts';
import type { DataWorld, Disk } from '../disk/disk.ts';
import { dataFiles } from '../layout.ts';
import { lockData } from '../lock-data.ts';
import { checkNotBesideRedis } from './beside-redis.ts';
import {
  holdsData,
  isInUse,
  isLockedError,
  listedMembers,
  nodeDirectory,
  nodesIn,
  ownerOfData,
} from './found-data.ts';
import { moveIntoCluster, movingNode } from './move-into-cluster.ts';
import { checkOwnVolume } from './own-volume.ts';

/**
 * Call it before `lockData`.
 * @throws StorageError `KIWI_DATA_HIDDEN`, `KIWI_STORAGE_LOCKED`
 */
export async function settleData(
  configuration: Configuration,
  world: DataWorld,
  logger: Logger,
): Promise<void> {
  const { disk } = world;
  const { dataDirectory, cluster } = configuration;
  const { dataDir, enabled, nodeId, joinsAs } = cluster;
  const warn = (unused: string) => logger.warn('other_data_ignored', { dataDirectory, unused });
  const hasOwn = await holdsData(disk, dataDirectory);
  if (!hasOwn) await checkNoRestore(new Set([dataDirectory, dataDir]), disk);
  await checkOverriddenDirectory(configuration, disk);
  if (!hasOwn) await checkNotBesideRedis(configuration, disk);
  const moving = await movingNode(disk, dataDir);
  if (enabled && moving === nodeId) return adopt(configuration, world, logger);
  if (moving !== null && !(enabled && hasOwn)) throw belongsTo(moving, dataDir);
  for (const id of await nodesIn(disk, dataDirectory)) {
    if (!hasOwn) throw belongsTo(id, dataDirectory);
    warn(nodeDirectory(dataDirectory, id));
  }
  if (!enabled) return;
  const siblings = hasOwn ? [] : await nodesIn(disk, dataDir);
  if (await holdsData(disk, dataDir)) {
    try {
      if (!hasOwn) return await adopt(configuration, world, logger);
    } catch (error) {
      // A node may join a running standalone node, or a cluster that already lives beside the data.
      const isUnfit = isLockedError(error) || (error as StorageError).code === 'KIWI_DATA_HIDDEN';
      const hasCluster =
        joinsAs === null
          ? siblings.some(isListedIn(configuration))
          : siblings.length > 0 || isLockedError(error);
      if (!isUnfit || !hasCluster) throw error;
    }
    warn(dataDir);
  }
  if (joinsAs === null) await checkBootstrap(configuration, siblings, disk, logger);
  await checkOwnVolume(configuration, siblings, disk, logger);
}

/** A script may start the node although its restore was interrupted. */
async function checkNoRestore(directories: Iterable<string>, disk: Disk): Promise<void> {
  for (const directory of directories) {
    const unfinished = join(directory, dataFiles.restoring);
    if (!(await exists(disk, unfinished).catch(() => false))) continue;
    throw new StorageError(
      'KIWI_DATA_HIDDEN',
      `The restore into ${directory} has not finished. Wait for it, or run "kiwi restore" again. ` +
        `To start without data, delete ${unfinished}.`,
    );
  }
}

/** Up to 1.3, the image's directory was stronger than the file's, so the data may be there. */
async function checkOverriddenDirectory(configuration: Configuration, disk: Disk): Promise<void> {
  const { overriddenDataDir: former, cluster, file } = configuration;
  if (former === undefined || resolve(former) === resolve(cluster.dataDir)) return;
  if (!(await holdsData(disk, former)) && (await nodesIn(disk, former)).length === 0) return;
  throw new StorageError(
    'KIWI_DATA_HIDDEN',
    `${former} holds data, but ${file} names the directory ${cluster.dataDir}. To serve these ` +
      `data, move them there, or set KIWI_DATA_DIR=${former}. To ignore them, set ` +
      `KIWI_DATA_DIR=${cluster.dataDir}.`,
  );
}

async function adopt(
  configuration: Configuration,
  world: DataWorld,
  logger: Logger,
): Promise<void> {
  const { disk } = world;
  const { dataDirectory, cluster } = configuration;
  const former = await lockData({ ...configuration, dataDirectory: cluster.dataDir }, disk, logger);
  try {
    // Another process may have begun or ended a move before this one got the lock.
    const moving = await movingNode(disk, cluster.dataDir);
    if (moving === null) {
      if (!(await holdsData(disk, cluster.dataDir)))
        return await settleData(configuration, world, logger);
      await checkAdoption(configuration, world, logger);
    } else if (moving !== cluster.nodeId) throw belongsTo(moving, cluster.dataDir);
    const own = await lockData(configuration, disk, logger);
    await moveIntoCluster(configuration, disk).finally(() => own?.release());
    logger.info('standalone_data_adopted', { from: cluster.dataDir, dataDirectory });
  } finally {
    former?.release();
  }
}

async function checkAdoption(
  configuration: Configuration,
  world: DataWorld,
  logger: Logger,
): Promise<void> {
  const { dataDir, nodeId, members: wanted, joinsAs } = configuration.cluster;
  const { owner, members } = await ownerOfData(configuration, world, logger);
  const address = owner === nodeId ? ownMember(configuration).address : 'HOST:PORT';
  const refusal = (reason: string) =>
    hidden(
      `${dataDir} holds the data of the standalone node ${owner}, ${reason}. To keep them, start ` +
        `it with --node-id=${owner} --cluster-members=${owner}:${address}, and ` +
        `then the other nodes with --cluster-join=${address}. To stay standalone, set neither ` +
        'cluster.members nor cluster.join',
    );
  if (owner !== nodeId) throw refusal(`and this is node ${nodeId}`);
  if (joinsAs !== null && members.length === 1)
    throw refusal('and only an empty node can join a cluster');
  if (wanted.some(({ id }) => !members.includes(id)))
    throw refusal('and the empty nodes in cluster.members could outvote it');
}

/** An empty node must not bootstrap a cluster in the place of the one whose data are beside it. */
async function checkBootstrap(
  configuration: Configuration,
  siblings: readonly number[],
  disk: Disk,
  logger: Logger,
): Promise<void> {
  const { dataDir, nodeId, recoverFromPeers } = configuration.cluster;
  const listed = siblings.filter(isListedIn(configuration));
  for (const id of recoverFromPeers ? [] : listed) {
    const directory = nodeDirectory(dataDir, id);
    if ((await listedMembers(disk, directory)).join() !== String(id)) continue;
    throw hidden(
      `${directory} holds the data of a cluster that began without node ${nodeId}. Start this ` +
        'node with cluster.join instead of cluster.members',
    );
  }
  for (const id of listed.length > 0 ? [] : siblings) {
    // A node that runs serves its data, as a member of another cluster.
    if (!(await isInUse(disk, nodeDirectory(dataDir, id), logger))) throw belongsTo(id, dataDir);
  }
}

function isListedIn({ cluster }: Configuration): (id: number) => boolean {
  return (id) => cluster.members.some((member) => member.id === id);
}

function belongsTo(id: number, parent: string): StorageError {
  return hidden(
    `${parent} holds the data of node ${id} of a cluster, which these settings would not use. To ` +
      `serve them, start with --node-id=${id} --data-dir=${parent} and that ` +
      "node's cluster.members or cluster.join",
  );
}

function hidden(text: string): StorageError {
  const advice = 'To start without data, choose another cluster.data_dir.';
  return new StorageError('KIWI_DATA_HIDDEN', `${text} (docs/operating/members.md). ${advice}`);
}
