import { join, resolve } from 'node:path';
import type { Configuration } from '@kiwi/cluster-config';
import { StorageError } from '@kiwi/kernel';
import type { Disk } from '../disk/disk.ts';
import { holdsData, nodesIn } from './found-data.ts';
import { redisFilesIn } from './redis-files.ts';

/**
 * Whoever starts a new node where a Redis has its files expects these data, and not an empty
 * database.
 *
 * @throws StorageError `KIWI_DATA_HIDDEN`
 */
export async function checkNotBesideRedis(configuration: Configuration, disk: Disk): Promise<void> {
  const { dataDir } = configuration.cluster;
  if ((await holdsData(disk, dataDir)) || (await nodesIn(disk, dataDir)).length > 0) return;
  for (const directory of directoriesOfRedis(configuration)) {
    const { manifests, parts, logs, dumps, unreadable } = await redisFilesIn(disk, directory);
    const closed = unreadable.filter((path) => path !== directory);
    const [file] = [...manifests, ...parts, ...logs, ...dumps, ...closed];
    if (file !== undefined) throw refusal(configuration, resolve(directory), resolve(file));
  }
}

/** With a redis.conf that has no `dir`, Redis uses the working directory. */
function directoriesOfRedis({ cluster, file, settings }: Configuration): string[] {
  const origin = settings.find(({ path }) => path === 'cluster.data_dir')?.origin;
  const isUnnamed = origin?.kind === 'default' && file?.endsWith('.conf') === true;
  return isUnnamed ? [cluster.dataDir, '.'] : [cluster.dataDir];
}

function refusal({ file, settings }: Configuration, directory: string, found: string) {
  const port = settings.find(({ path }) => path === 'server.port');
  const hasFlags = settings.some(
    ({ path, origin }) => origin.kind === 'flag' && path !== 'cluster.data_dir',
  );
  const serve = [...(file === null ? [] : [file]), '--dir', join(directory, 'kiwi')];
  const node =
    file === null || port?.origin.kind === 'flag'
      ? ['--address', `127.0.0.1:${String(port?.value)}`]
      : ['--config', file];
  return new StorageError(
    'KIWI_DATA_HIDDEN',
    [
      `${found} holds data of Redis, and this new node would start without them. Give the node ` +
        `a directory of its own from now on${hasFlags ? ', and keep your other flags' : ''}:`,
      `  kiwi serve ${serve.map(shellWord).join(' ')}`,
      'Import the data before clients connect:',
      `  kiwi import ${[directory, ...node].map(shellWord).join(' ')}`,
      'If the node has a password, put it into REDISCLI_AUTH for the import.',
    ].join('\n'),
  );
}

function shellWord(text: string): string {
  return /^[\w./:@%+=,-]+$/.test(text) ? text : `'${text.replaceAll("'", "'\\''")}'`;
}
