import { createReadStream } from 'node:fs';
import { readdir, realpath, stat } from 'node:fs/promises';
import { basename, dirname, join } from 'node:path';
import { operationError } from '@kiwi/kernel';
import type { Keyspace } from '@kiwi/keyspace';
import { RdbParser, readRdbInBatches } from '@kiwi/rdb';
import { nameOf } from '../import-summary.ts';
import type { ImportRecord } from './import-source.ts';

const partEnding = /\.\d+\.(?:base\.(?:rdb|aof)|incr\.aof)$/;
const partsFolder = /appendonly|aof/i;
const orIgnore = 'or add --ignore-other-files.';

/** The files of a Redis in a directory. Redis prefers them in this order. */
interface RedisFiles {
  readonly manifests: readonly string[];
  /** They belong to a manifest, which may be missing. */
  readonly parts: readonly string[];
  /** Append-only files in one piece, as before Redis 7. */
  readonly logs: readonly string[];
  readonly dumps: readonly string[];
}

async function filesIn(directory: string): Promise<RedisFiles> {
  const own = await pathsIn(directory);
  const inner: string[][] = [];
  for (const path of own) if (partsFolder.test(basename(path))) inner.push(await pathsIn(path));
  const all = [...own, ...inner.flat()];
  const parts = all.filter((path) => partEnding.test(path));
  const whole = own.filter((path) => !partEnding.test(path));
  // Other programs have manifests too.
  const ending = parts.length > 0 ? '.manifest' : '.aof.manifest';
  return {
    manifests: all.filter((path) => path.endsWith(ending)),
    parts,
    logs: whole.filter((path) => path.endsWith('.aof')),
    dumps: whole.filter((path) => path.endsWith('.rdb')),
  };
}

/** It leaves out what Redis has not finished writing, and the hidden twins of a copy on macOS. */
async function pathsIn(directory: string): Promise<string[]> {
  const names = await readdir(directory).catch((error: NodeJS.ErrnoException) => {
    if (error.code === 'ENOTDIR' || error.code === 'ENOENT') return [];
    const text = `${directory} may hold newer data, but cannot be read (${error.code}).`;
    throw operationError(`${text} Make it readable, ${orIgnore}`, error);
  });
  return names.filter((name) => !/^(?:temp-|\._)/.test(name)).map((name) => join(directory, name));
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

/**
 * An append-only file stays behind when somebody turns it off. This refuses one that lacks a key of
 * a later dump, and returns a note about every other dump.
 *
 * @param keyspace the result of the append-only file
 */
export async function compareWithDumps(
  lastPart: string,
  keyspace: Keyspace,
): Promise<ImportRecord[]> {
  const folder = dirname(await realpath(lastPart));
  const isInner = partEnding.test(lastPart) && partsFolder.test(basename(folder));
  const { dumps } = await filesIn(isInner ? dirname(folder) : folder);
  const { mtimeMs } = await stat(lastPart);
  // A Redis that starts with a new append-only file leaves it empty, whatever its dump holds.
  const sinceMs = keyspace.databases.every(({ size }) => size === 0) ? 0 : mtimeMs;
  for (const dump of dumps) {
    // A damaged dump is a good reason to import the append-only file.
    const key = await keyOnlyIn(dump, sinceMs, keyspace).catch(() => null);
    if (key === null) continue;
    throw operationError(
      `The append-only file seems out of date: it lacks the key ${nameOf(key)} of ${dump}. ` +
        'Name the one that Redis uses, and add --ignore-other-files.',
    );
  }
  return dumps.map((dump) => ({
    kind: 'note',
    text: `Left out ${dump}, as Redis does with "appendonly yes".`,
  }));
}

/** Returns null for a dump that began before `sinceMs`. */
async function keyOnlyIn(
  dump: string,
  sinceMs: number,
  keyspace: Keyspace,
): Promise<string | null> {
  let beganMs = 0;
  const parser = new RdbParser({ splitsValues: true });
  for await (const records of readRdbInBatches(createReadStream(dump), parser)) {
    keyspace.settle();
    for (const record of records) {
      if (record.kind === 'aux' && record.name === 'ctime') beganMs = 1000 * Number(record.value);
      if (record.kind !== 'key') continue;
      if (beganMs < sinceMs) return null;
      const { database, key, deadlineMs } = record;
      const isAlive = (deadlineMs ?? Infinity) > Date.now();
      if (isAlive && keyspace.databases[database]?.peek(key) === undefined) return key;
    }
  }
  return null;
}
