import { join } from 'node:path';
import { ownMachine } from '@kiwi/cluster-config';
import type { Configuration } from '@kiwi/cluster-config';
import type { Logger } from '@kiwi/kernel';
import { decodeMembership, staysLearner } from '@kiwi/raft-core';
import { foundingRecord, machineIdMax } from '@kiwi/sharding';
import type { Switchover } from '@kiwi/sharding';
import { createPrivate, exists } from '../disk/disk.ts';
import type { DataWorld, Disk } from '../disk/disk.ts';
import { ClusterIdFile } from '../files/node-files.ts';
import { dataFiles } from '../layout.ts';
import { memberDirectory, mismatch, storedMemberIds } from './machine-file.ts';
import type { MachineFile } from './machine-file.ts';

// A node without shards becomes its machine's member of shard 0 in three steps: the file of the
// machine is written, the log moves, and the other files follow. The second step decides. Before
// it, every release can still run the directory without shards. Later, each start does the third.

/** These belong to the machine, and all other files to its member. */
const ofMachine: readonly string[] = [
  dataFiles.machine,
  dataFiles.protected,
  dataFiles.extraPorts,
  dataFiles.olderPeers,
  dataFiles.configuredUsers,
  dataFiles.configuredParameters,
  dataFiles.configuredPassword,
  dataFiles.mixedCalls,
];

/**
 * The file for a directory that holds the log of a node without shards. Its map knows only this
 * machine. The member enters the others when it runs.
 *
 * @throws StorageError when the log is in use or damaged, or its cluster cannot have shards
 */
export async function adoptedFile(
  configuration: Configuration,
  world: DataWorld,
  logger: Logger,
): Promise<MachineFile> {
  const { dataDirectory, cluster } = configuration;
  for (const id of await storedMemberIds(dataDirectory, 0, world.disk)) {
    const log = join(memberDirectory(dataDirectory, 0, id), dataFiles.log);
    if (!(await exists(world.disk, log))) continue;
    throw mismatch(
      `${dataDirectory} holds both shards and the log of a node without shards. Move away the ` +
        'data that do not belong to this machine.',
    );
  }
  const { voters, standbys, version } = await loggedRoles(configuration, world, logger);
  const tooHigh = [...voters, ...standbys].find((id) => id > machineIdMax);
  if (tooHigh !== undefined) {
    throw mismatch(
      `The cluster of ${dataDirectory} has the member ${tooHigh}, but shards need ids up to ` +
        `${machineIdMax}. Start this node with cluster.shards = 1, and replace that member by one ` +
        'with a lower id (docs/operating/members.md).',
    );
  }
  const map = {
    clusterId: (await ClusterIdFile.open(dataDirectory, world.disk)).id,
    replicas: cluster.replicas,
    machines: [{ ...ownMachine(configuration), processes: 0 }],
    shards: [foundingRecord([cluster.nodeId])],
    foundingCount: 1,
    ...(version > 0 && { switchover: { version, voters, standbys } }),
  };
  return { machine: cluster.nodeId, founders: [[]], map, isAdopted: true };
}

/**
 * The configuration names only the first members, and has checked those. The version is the index
 * of the membership, so the machine with the newest log decides. It is 0 without directories.
 */
async function loggedRoles(
  { dataDirectory, cluster }: Configuration,
  { disk, clock }: DataWorld,
  logger: Logger,
): Promise<Switchover> {
  const directory = join(dataDirectory, dataFiles.log);
  const { wallClock } = clock;
  const log = await disk.logStorage({ directory, engine: cluster.logEngine, logger, wallClock });
  const last = (await log.open()).memberships.at(-1);
  try {
    log.identity.check({ nodeId: String(cluster.nodeId) });
    const { members = [], directories } = last ? decodeMembership(last.data) : {};
    const idsOf = (areStandbys: boolean) =>
      members.filter((one) => staysLearner(one) === areStandbys).map(({ id }) => Number(id));
    const version = (directories && last?.index) ?? 0;
    return { version, voters: idsOf(false), standbys: idsOf(true) };
  } finally {
    await log.close();
  }
}

/** Moves whatever is left of the node without shards. It copies no data. */
export async function moveIntoFirstShard(
  { dataDirectory, cluster }: Configuration,
  disk: Disk,
  logger: Logger,
): Promise<void> {
  const target = memberDirectory(dataDirectory, 0, cluster.nodeId);
  const others = Object.values(dataFiles).filter((name) => name !== dataFiles.log);
  for (const name of [dataFiles.log, ...others.filter((one) => !ofMachine.includes(one))]) {
    if (!(await exists(disk, join(dataDirectory, name)))) continue;
    await createPrivate(disk, target);
    await disk.rename(join(dataDirectory, name), join(target, name));
    await disk.syncDirectory(target);
    await disk.syncDirectory(dataDirectory);
    if (name === dataFiles.log) logger.info('data_adopted', { directory: target });
  }
}
