import { open, stat } from 'node:fs/promises';
import { operationError } from '@kiwi/kernel';
import type { ServerAddress } from '@kiwi/redis-client';
import { appendOnlySource } from './append-only-source.ts';
import type { FileOptions, ImportSource } from './import-source.ts';
import { rdbFileSource } from './rdb-file-source.ts';
import { refuseIfOutranked, sourceIn } from './redis-directory.ts';
import { runningRedisSource } from './running-redis-source.ts';

/** Opens a running server, or finds out what kind of file a path names and opens that. */
export async function openSource(
  name: ServerAddress | string,
  options: FileOptions = {},
): Promise<ImportSource> {
  if (typeof name !== 'string') return runningRedisSource(name);
  try {
    const directory = (await stat(name)).isDirectory() ? name : undefined;
    const file = directory === undefined ? name : await sourceIn(directory);
    const isAppendOnly = /\.(?:aof|manifest)$/.test(file) || (await isLog(file));
    if (options.ignoresOtherFiles !== true) await refuseIfOutranked(file, isAppendOnly);
    return await (isAppendOnly
      ? appendOnlySource(file, { ...options, directory })
      : rdbFileSource(file));
  } catch (error) {
    const { code, path = name } = error as NodeJS.ErrnoException;
    if (code === 'ENOENT') throw operationError(`${path}: no such file or directory`, error);
    if (code === 'EACCES') throw operationError(`${path}: permission denied`, error);
    throw error;
  }
}

/** Whether a file begins with a command, or with the RDB preamble of an append-only file. */
async function isLog(name: string): Promise<boolean> {
  await using file = await open(name);
  const { bytesRead, buffer } = await file.read(Buffer.alloc(256), 0, 256, 0);
  const head = buffer.toString('latin1', 0, bytesRead);
  return /^[*#]/.test(head) || head.includes('aof-preamble\xc0\x01');
}
