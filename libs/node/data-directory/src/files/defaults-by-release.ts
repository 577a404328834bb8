import { join } from 'node:path';
import { isLoopback, withoutAutomaticPorts } from '@kiwi/cluster-config';
import type { Configuration, ServerConfiguration } from '@kiwi/cluster-config';
import type { Logger } from '@kiwi/kernel';
import { ensurePrivate, exists } from '../disk/disk.ts';
import type { Disk } from '../disk/disk.ts';
import { realDisk } from '../disk/real-disk.ts';
import { dataFiles } from '../layout.ts';
import { markWithoutOlderPeers } from './older-peers-file.ts';

const markText =
  'Without a password, this node serves only its own machine, unless server.protected_mode says otherwise.\n';

/**
 * Whether the node is in protected mode. By default it is, unless an earlier release created its
 * data: clients elsewhere may rely on such a node. A file marks the directories of later releases.
 */
export async function isProtected(
  { server, dataDirectory }: Configuration,
  isNewDirectory: boolean,
  disk = realDisk,
): Promise<boolean> {
  if (isNewDirectory) await markProtected(dataDirectory, disk);
  if (server.protectedMode !== 'auto') return server.protectedMode === 'yes';
  return exists(disk, join(dataDirectory, dataFiles.protected));
}

/** Marks a new data directory. */
export async function markProtected(dataDirectory: string, disk = realDisk): Promise<void> {
  const path = join(dataDirectory, dataFiles.protected);
  if (!(await exists(disk, path))) await disk.replaceFile(path, markText);
}

/** The parts of `ServerContext` that say who is served. */
export interface Served {
  readonly access: { readonly defaultUser: { readonly isOpen: boolean } };
  readonly settings: { readonly protectedMode: boolean };
}

/** The hosts on which the main port listens. */
export function mainBindings({ binding, extraBindings }: ServerConfiguration): readonly string[] {
  return [binding, ...extraBindings.map((host) => host.replace(/^-/, ''))];
}

/** Says at the start whom a node without a password serves. */
export function reportProtection(
  { server }: Configuration,
  { access: users, settings }: Served,
  logger: Logger,
): void {
  const bindings = [...mainBindings(server), server.raftBinding, server.adminBinding].filter(
    Boolean,
  );
  if (!users.defaultUser.isOpen || bindings.every(isLoopback)) return;
  if (settings.protectedMode) {
    logger.info(
      'There is no password, so this node serves only clients on its own machine (protected mode). ' +
        'Set server.requirepass to serve others.',
    );
  } else if (server.protectedMode === 'auto') {
    logger.warn(
      'There is no password, so everybody who reaches this node can read and change its data. ' +
        'It stays open because an earlier release created its data. Set server.requirepass, or set ' +
        'server.protected_mode to "yes" or "no".',
    );
  }
}

const extraPortsText =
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
  await markWithoutOlderPeers(directory, disk);
  await disk.replaceFile(join(directory, dataFiles.extraPorts), extraPortsText);
}
