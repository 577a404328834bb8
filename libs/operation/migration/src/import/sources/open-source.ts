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
    const file = (await stat(name)).isDirectory() ? await sourceIn(name) : name;
    const isAppendOnly = /\.(?:aof|manifest)$/.test(file) || /[*#]/.test(await firstByte(file));
    if (options.ignoresOtherFiles !== true) await refuseIfOutranked(file, isAppendOnly);
    return await (isAppendOnly ? appendOnlySource(file, options) : rdbFileSource(file));
  } catch (error) {
    const { code, path = name } = error as NodeJS.ErrnoException;
    if (code === 'ENOENT') throw operationError(`${path}: no such file or directory`, error);
    if (code === 'EACCES') throw operationError(`${path}: permission denied`, error);
    throw error;
  }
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
