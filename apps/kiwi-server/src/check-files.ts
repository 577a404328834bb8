import { join } from 'node:path';
import { checkTarget } from '@kiwi/backup';
import type { Configuration } from '@kiwi/cluster-config';
import { CommandTable } from '@kiwi/commands';
import { dataFiles, exists, readOlderPeers, realDisk } from '@kiwi/data-directory';
import { realClock, silentLogger } from '@kiwi/kernel';
import { aclFile, ClusterSecrets, openCertificates } from '@kiwi/listener';
import { searchCommands } from '@kiwi/redis-search';
import { checkAccessSettings, configuredSettings } from '@kiwi/redis-server';
import { loadLua } from '@kiwi/scripting/node';
import { ScriptEngine } from '@kiwi/state-machine';

const world = { clock: realClock, disk: realDisk };

/**
 * Reads the files that a configuration names, with the code of a start. It writes nothing and opens
 * no connection, so it can run beside a node. Returns what a node would only warn about.
 *
 * @throws ConfigError with which the node would stop
 */
export async function checkFiles(
  configuration: Configuration,
  env: NodeJS.ProcessEnv,
): Promise<readonly string[]> {
  const { server, cluster, backup } = configuration;
  const scripts = new ScriptEngine({ lua: loadLua, commands: () => new CommandTable([]) });
  checkAccessSettings(
    configuredSettings(configuration),
    server.aclFile === '' ? null : aclFile(realDisk, server.aclFile),
    [...scripts.commands, ...searchCommands],
  );
  (await ClusterSecrets.open(cluster, silentLogger, world)).stop();
  return [
    ...(await checkOlderData(configuration)),
    ...(await checkCertificates(configuration)),
    ...(backup.target === '' ? [] : await checkTarget(backup.target, backup, env)),
  ];
}

/** The users are in the data, which the running node has locked. */
async function checkOlderData({ cluster, dataDirectory }: Configuration): Promise<string[]> {
  if (!cluster.enabled || cluster.secret + cluster.secretFile !== '') return [];
  if ((await readOlderPeers(dataDirectory, realDisk)) === 'none') return [];
  if (!(await exists(realDisk, join(dataDirectory, dataFiles.log)))) return [];
  return ['cluster.secret_file: this member needs it if ACL LIST shows a user with a password'];
}

async function checkCertificates(configuration: Configuration): Promise<readonly string[]> {
  const certificates = await openCertificates(configuration, silentLogger, world);
  if (certificates === null) return [];
  certificates.stop();
  const { refused } = certificates.faults;
  return refused === null ? [] : [`tls.certificate: peers would refuse it (${refused})`];
}
