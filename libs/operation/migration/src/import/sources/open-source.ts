import { open, readdir, stat } from 'node:fs/promises';
import { join } from 'node:path';
import { operationError } from '@kiwi/kernel';
import type { ServerAddress } from '@kiwi/redis-client';
import { appendOnlySource } from './append-only-source.ts';
import type { ImportSource } from './import-source.ts';
import { rdbFileSource } from './rdb-file-source.ts';
import { runningRedisSource } from './running-redis-source.ts';

/** Opens a running server, or finds out what kind of file a path names and opens that. */
export async function openSource(
  name: ServerAddress | string,
  skipsUnsupported = false,
): Promise<ImportSource> {
  if (typeof name !== 'string') return runningRedisSource(name);
  try {
    if ((await stat(name)).isDirectory())
      return await appendOnlySource(await manifestIn(name), skipsUnsupported);
    const isAppendOnly = /\.(?:aof|manifest)$/.test(name) || (await firstByte(name)) === '*';
    return isAppendOnly
      ? await appendOnlySource(name, skipsUnsupported)
      : await rdbFileSource(name);
  } catch (error) {
    const { code } = error as NodeJS.ErrnoException;
    if (code === 'ENOENT') throw operationError(`${name}: no such file or directory`, error);
    if (code === 'EACCES') throw operationError(`${name}: permission denied`, error);
    throw error;
  }
}

/** Accepts the data directory of a Redis as well as the directory of its append-only file. */
async function manifestIn(directory: string): Promise<string> {
  for (const path of [directory, join(directory, 'appendonlydir')]) {
    const names = await readdir(path).catch(() => []);
    const manifests = names.filter((name) => name.endsWith('.manifest'));
    if (manifests.length > 1) throw operationError(`${path}: holds more than one *.manifest`);
    if (manifests[0] !== undefined) return join(path, manifests[0]);
  }
  throw operationError(
    `${directory}: holds no append-only file (*.manifest). Name an RDB file itself.`,
  );
}

async function firstByte(name: string): Promise<string> {
  const file = await open(name);
  try {
    const { bytesRead, buffer } = await file.read(Buffer.alloc(1), 0, 1, 0);
    return buffer.toString('latin1', 0, bytesRead);
  } finally {
    await file.close();
  }
}
