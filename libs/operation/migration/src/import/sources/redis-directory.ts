import { realpath } from 'node:fs/promises';
import { basename, dirname } from 'node:path';
import { realDisk, redisFilesIn } from '@kiwi/data-directory';
import type { RedisFiles } from '@kiwi/data-directory';
import { operationError } from '@kiwi/kernel';

const orIgnore = 'or add --ignore-other-files.';

export async function filesIn(directory: string): Promise<RedisFiles> {
  const files = await redisFilesIn(realDisk, directory);
  const [closed] = files.unreadable;
  if (closed === undefined) return files;
  throw operationError(
    `${closed} may hold newer data, but cannot be read. Make it readable, ${orIgnore}`,
  );
}

/** The file that Redis would load from its data directory, or from that of its append-only file. */
export async function sourceIn(directory: string): Promise<string> {
  const { manifests, parts, logs, dumps } = await filesIn(directory);
  if (manifests.length === 0 && parts[0] !== undefined) {
    throw operationError(`${parts[0]} is part of an append-only file whose manifest is missing.`);
  }
  const [source, rival] = [manifests, logs, dumps].find(({ length }) => length > 0) ?? [];
  if (source === undefined) {
    throw operationError(`${directory}: holds no append-only file and no RDB file.`);
  }
  if (rival === undefined) return source;
  throw operationError(`${directory}: holds both ${source} and ${rival}. Name one of them.`);
}

/**
 * Refuses a file if Redis would prefer one beside it. The times of the files prove nothing here,
 * because a copy changes them.
 */
export async function refuseIfOutranked(file: string, isAppendOnly: boolean): Promise<void> {
  if (file.endsWith('.manifest')) return;
  for (const path of new Set([file, await realpath(file)])) {
    const { manifests, parts, logs } = await filesIn(dirname(path));
    const part = parts.find((one) => basename(one) !== basename(path));
    if (manifests.length === 0 && part !== undefined) {
      throw operationError(
        `${file} may lack the data in ${part}, whose manifest is missing. Copy that too, ${orIgnore}`,
      );
    }
    const [preferred] = isAppendOnly ? manifests : [...manifests, ...logs];
    if (preferred === undefined) continue;
    throw operationError(
      `${file} may lack the newest data: with "appendonly yes", Redis loads ${preferred}. ` +
        `Import that, ${orIgnore}`,
    );
  }
}
