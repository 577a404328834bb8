import { createReadStream } from 'node:fs';
import { realpath, stat } from 'node:fs/promises';
import { dirname } from 'node:path';
import { isAppendOnlyPart, isUsualPartsFolder } from '@kiwi/data-directory';
import { messageOf, operationError } from '@kiwi/kernel';
import { RdbParser } from '@kiwi/rdb';
import { differenceOf } from './dump-difference.ts';
import type { ReplayedData } from './dump-difference.ts';
import type { ImportRecord } from './import-source.ts';
import { filesIn } from './redis-directory.ts';

/** A dump says in whole seconds when it began, and its file is created around that time. */
const beginSlackMs = 2000;
const headBytes = 1024;

/**
 * An append-only file stays behind when somebody turns it off. This refuses one that differs from a
 * dump which may be newer, and returns a note about every other dump.
 *
 * @param parts those of the append-only file, in their order
 * @param directory the one that the user has named, if any
 */
export async function compareWithDumps(
  parts: readonly string[],
  replayed: ReplayedData,
  directory: string | undefined,
): Promise<ImportRecord[]> {
  const lastPart = parts.at(-1) as string;
  const folder = dirname(await realpath(lastPart));
  const isInner = isAppendOnlyPart(lastPart) && isUsualPartsFolder(folder);
  const { dumps } = await filesIn(isInner ? dirname(folder) : (directory ?? folder));
  // A Redis that starts with a new append-only file leaves it empty, whatever its dump holds.
  const isEmpty = replayed.keyspace.databases.every(({ size }) => size === 0);
  for (const dump of dumps) {
    if (!isEmpty && (await isOlder(dump, parts))) continue;
    const difference = await differenceOf(dump, replayed).catch(
      (error: unknown) => `it cannot be read (${messageOf(error)})`,
    );
    if (difference === null) continue;
    throw operationError(
      `${dump} may be newer than the append-only file, and ${difference}. Name the one that ` +
        'Redis uses, and add --ignore-other-files. With "appendonly no", that is the RDB file.',
    );
  }
  return dumps.map((dump) => ({
    kind: 'note',
    text: `Left out ${dump}, as Redis does with "appendonly yes".`,
  }));
}

/** Whether Redis is known to have written the append-only file after the dump. */
async function isOlder(dump: string, parts: readonly string[]): Promise<boolean> {
  const [beganMs, baseMs] = await Promise.all([dump, parts[0] as string].map(beginOf));
  if (beganMs !== undefined && baseMs !== undefined && beganMs < baseMs) return true;
  const { mtimeMs, birthtimeMs } = await stat(dump);
  // The times of a plain copy tell only in which order the files were copied.
  const isOriginal = (birthtimeMs || mtimeMs) <= (beganMs ?? 0) + beginSlackMs;
  const hasOwnTime = isOriginal || mtimeMs < birthtimeMs;
  return hasOwnTime && mtimeMs < (await stat(parts.at(-1) as string)).mtimeMs;
}

/** When Redis began to write an RDB file or preamble, in Unix ms, if the file tells. */
async function beginOf(file: string): Promise<number | undefined> {
  const parser = new RdbParser();
  try {
    for await (const head of createReadStream(file, { end: headBytes }))
      parser.feed(head as Buffer);
    for (let record = parser.next(); record?.kind === 'aux'; record = parser.next()) {
      if (record.name === 'ctime') return 1000 * Number(record.value);
    }
  } catch {
    // It has commands instead, or damage that its reader will report.
  }
  return undefined;
}
