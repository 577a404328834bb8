import { join } from 'node:path';
import { withoutAutomaticPorts } from '@kiwi/cluster-config';
import type { Configuration } from '@kiwi/cluster-config';
import { ensurePrivate, exists } from '../disk/disk.ts';
import type { Disk } from '../disk/disk.ts';
import { dataFiles } from '../layout.ts';

const markText =
  'This node opens server.cluster_port and server.replica_port by itself if it needs them.\n';

/**
 * The configuration with the extra ports that this data may have. A node whose data an earlier
 * release created opens none by itself: a firewall may keep its clients from reaching them. A file
 * marks the directories of later releases.
 */
export async function withExtraPorts(
  configuration: Configuration,
  isNewDirectory: boolean,
  disk: Disk,
): Promise<Configuration> {
  const { dataDirectory } = configuration;
  if (await exists(disk, join(dataDirectory, dataFiles.extraPorts))) return configuration;
  if (!isNewDirectory) return withoutAutomaticPorts(configuration);
  await markExtraPorts(dataDirectory, disk);
  return configuration;
}

/** Marks a new data directory, and creates it if necessary. */
export async function markExtraPorts(directory: string, disk: Disk): Promise<void> {
  await ensurePrivate(disk, directory);
  await disk.replaceFile(join(directory, dataFiles.extraPorts), markText);
}
