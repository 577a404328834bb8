import { basename, join } from 'node:path';
import { errorCode } from '@kiwi/kernel';
import type { Disk } from '../disk/disk.ts';

const partEnding = /\.\d+\.(?:base\.(?:rdb|aof)|incr\.aof)$/;
const usualFolder = /appendonly|aof/i;
const headBytes = 256;
const dumpHead = /^(?:REDIS\d{4}|VALKEY\d{3})/;
const logHead = /^(?:#TS:\d+\r\n)?\*2\r\n\$6\r\nSELECT\r\n/;
const preambleMark = 'aof-preamble\xc0\x01';

/** The files of a Redis in a directory. Redis prefers them in this order. */
export interface RedisFiles {
  readonly manifests: readonly string[];
  /** They belong to a manifest, which may be missing. */
  readonly parts: readonly string[];
  /** Append-only files in one piece, as before Redis 7. */
  readonly logs: readonly string[];
  readonly dumps: readonly string[];
  /** The directory itself, or folders that are named like those of append-only files. */
  readonly unreadable: readonly string[];
}

/** A redis.conf may choose any names, so a file without a usual one is known by its content. */
export async function redisFilesIn(disk: Disk, directory: string): Promise<RedisFiles> {
  const unreadable: string[] = [];
  const pathsIn = async (folder: string) => {
    const names = await disk.list(folder).catch((error: unknown) => {
      const isHidden = !['ENOTDIR', 'ENOENT'].includes(errorCode(error) ?? '');
      if (isHidden && (folder === directory || isUsualPartsFolder(folder))) unreadable.push(folder);
      return [];
    });
    // Redis has not finished writing the former, and the latter are twins of a copy on macOS.
    return names.filter((name) => !/^(?:temp-|\._)/.test(name)).map((name) => join(folder, name));
  };
  const own = await pathsIn(directory);
  const inner: string[][] = [];
  for (const path of own) inner.push(await pathsIn(path));
  const all = [...own, ...inner.flat()];
  const parts = all.filter(isAppendOnlyPart);
  const whole = own.filter((path) => !isAppendOnlyPart(path));
  const renamed = { logs: [] as string[], dumps: [] as string[] };
  for (const path of whole.filter((one) => !/\.(?:aof|rdb)$/.test(one))) {
    const head = await headOf(disk, path).catch(() => '');
    if (dumpHead.test(head)) renamed[head.includes(preambleMark) ? 'logs' : 'dumps'].push(path);
    else if (logHead.test(head)) renamed.logs.push(path);
  }
  // Beside a file with the usual ending, the others are copies such as `dump.rdb.bak`.
  const named = (ending: string, others: readonly string[]) => {
    const usual = whole.filter((path) => path.endsWith(ending));
    return usual.length > 0 ? usual : others;
  };
  // Other programs have manifests too.
  const isManifest = (path: string) =>
    path.endsWith('.aof.manifest') ||
    (path.endsWith('.manifest') && parts.some((part) => part.startsWith(path.slice(0, -8))));
  return {
    manifests: all.filter(isManifest),
    parts,
    logs: named('.aof', renamed.logs),
    dumps: named('.rdb', renamed.dumps),
    unreadable,
  };
}

export function isAppendOnlyPart(path: string): boolean {
  return partEnding.test(path);
}

export function isUsualPartsFolder(path: string): boolean {
  return usualFolder.test(basename(path));
}

async function headOf(disk: Disk, path: string): Promise<string> {
  // Opening a pipe would wait for its writer.
  if (!(await disk.status(path)).isFile) return '';
  const file = await disk.open(path);
  try {
    const head = Buffer.alloc(headBytes);
    return head.toString('latin1', 0, await file.read(head, 0));
  } finally {
    await file.close();
  }
}
