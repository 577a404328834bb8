import { join } from 'node:path';
import { isLoopback, withoutAutomaticPorts } from '@kiwi/cluster-config';
import type { Configuration, ServerConfiguration } from '@kiwi/cluster-config';
import type { Logger } from '@kiwi/kernel';
import { ensurePrivate, exists } from '../disk/disk.ts';
import type { Disk } from '../disk/disk.ts';
import { dataFiles } from '../layout.ts';
import { markWithoutOlderPeers } from './older-peers-file.ts';

/**
 * Release 1.4 opens a node to the network unless its directory has this file. Only a rollback
 * reads it.
 */
export async function protectAfterRollback(dataDirectory: string, disk: Disk): Promise<void> {
  const path = join(dataDirectory, dataFiles.protected);
  if (await exists(disk, path)) return;
  await disk.replaceFile(path, 'This file keeps protected mode on after a rollback to 1.4.\n');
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
  if (!settings.protectedMode || !users.defaultUser.isOpen || bindings.every(isLoopback)) return;
  logger.info(
    'There is no password, so this node serves only clients on its own machine (protected mode). ' +
      'Set server.requirepass to serve others.',
  );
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
