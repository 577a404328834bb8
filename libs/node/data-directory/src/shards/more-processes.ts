import { join } from 'node:path';
import type { Configuration } from '@kiwi/cluster-config';
import { ConfigError } from '@kiwi/kernel';
import { restartShortfallOf } from '@kiwi/memory';
import type { MachineSize } from '@kiwi/memory';
import { foundingCountOf, isAsFounded, machineOf } from '@kiwi/sharding';
import { exists } from '../disk/disk.ts';
import type { Disk } from '../disk/disk.ts';
import { dataFiles } from '../layout.ts';
import { readFootprint } from './footprint-file.ts';
import { memberDirectory, readMachineFile } from './machine-file.ts';

/**
 * Checks a start with more processes than the last one had, and only reads. Any other start must
 * work however full the machine is, so that its operator can delete keys.
 *
 * @throws ConfigError when the processes would leave too little memory for the data
 */
export async function checkMoreProcesses(
  { cluster: { nodeId, shards: processes }, dataDirectory }: Configuration,
  size: MachineSize,
  disk: Disk,
): Promise<void> {
  const hasLog = await exists(disk, join(dataDirectory, dataFiles.log));
  const map = hasLog ? undefined : (await readMachineFile(dataDirectory, disk))?.map;
  const own = map?.machines.find(({ id }) => id === nodeId);
  const former = map === undefined ? 1 : own?.processes || foundingCountOf(map);
  if (processes <= former) return;
  const directories = map?.shards.flatMap(({ members }, shard) =>
    members
      .filter(({ id }) => machineOf(id) === nodeId)
      .map(({ id }) => memberDirectory(dataDirectory, shard, id)),
  );
  const members = await Promise.all(
    (directories ?? [dataDirectory]).map((directory) => readFootprint(directory, disk)),
  );
  const hasEqualShares = map !== undefined && isAsFounded(map);
  const shortfall = restartShortfallOf('this machine', {
    size,
    members,
    processes,
    hasEqualShares,
  });
  if (shortfall === null) return;
  const text = `${shortfall}. Nothing has changed, and it still starts with cluster.shards = ${former}.`;
  throw new ConfigError('KIWI_MEMORY_EXCEEDED', text);
}
