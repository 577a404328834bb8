import { ownMember, parseMember } from '@kiwi/cluster-config';
import type { Configuration } from '@kiwi/cluster-config';
import { StorageError } from '@kiwi/kernel';
import type { Logger } from '@kiwi/kernel';
import { exists } from '../disk/disk.ts';
import type { Disk } from '../disk/disk.ts';
import { LastAddress } from '../files/node-files.ts';
import { readMachineFile } from '../shards/machine-file.ts';
import { isInUse, nodeDirectory, storedClusterId } from './found-data.ts';

/**
 * Refuses an empty node that has got the volume of another member. The members of one host may
 * share `cluster.data_dir`, so the node starts if there is any sign of that.
 *
 * @param siblings the other nodes that have data in `cluster.data_dir`
 * @throws StorageError `KIWI_DATA_HIDDEN`
 */
export async function checkOwnVolume(
  configuration: Configuration,
  siblings: readonly number[],
  disk: Disk,
  logger: Logger,
): Promise<void> {
  const { dataDirectory, cluster } = configuration;
  const { dataDir, nodeId, joinsAs } = cluster;
  const members: number[] = [];
  for (const id of siblings) {
    if ((await storedClusterId(nodeDirectory(dataDir, id), disk)) !== '') members.push(id);
  }
  if (members.length === 0 || (await exists(disk, dataDirectory))) return;
  const { host } = ownMember(configuration);
  const hosts = await Promise.all(members.map((id) => lastHostOf(disk, dataDir, id)));
  const isOfThisHost = hosts.some((last) => last === null || last === host);
  // A single folder may come from another volume of this host, and a founder would start over.
  if (isOfThisHost && (siblings.length > 1 || joinsAs !== null)) return;
  for (const id of siblings) {
    if (await isInUse(disk, nodeDirectory(dataDir, id), logger)) return;
  }
  throw new StorageError(
    'KIWI_DATA_HIDDEN',
    `${dataDir} holds the data of node ${members.join(' and ')}, but none of node ${nodeId}. ` +
      'If volumes were swapped, give each node its own. If the nodes share this directory, ' +
      `create the empty folder ${dataDirectory}, and start again.`,
  );
}

/** Returns null if the files do not say where the node has run. */
async function lastHostOf(disk: Disk, dataDir: string, id: number): Promise<string | null> {
  const directory = nodeDirectory(dataDir, id);
  const file = await readMachineFile(directory, disk);
  if (file !== null) return file.map.machines.find((machine) => machine.id === id)?.host ?? null;
  const { address } = await LastAddress.open(directory, disk);
  const member = parseMember(`${id}:${address ?? ''}`);
  return typeof member === 'string' ? null : member.host;
}
