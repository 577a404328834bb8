import { randomBytes } from 'node:crypto';
import {
  closeSync,
  fsyncSync,
  openSync,
  readFileSync,
  readSync,
  renameSync,
  rmSync,
  statfsSync,
  writeFileSync,
  writeSync,
} from 'node:fs';
import type { StatsFs } from 'node:fs';
import { open, readdir, readFile, rm, stat } from 'node:fs/promises';
import { dirname, join } from 'node:path';
import { nodeFileSystem } from '@kiwi/checkpoint-storage';
import type { ScratchFile } from '@kiwi/kernel';
import { makePrivate, privateFileMode, replaceFile, withFile } from '@kiwi/kernel/files';
import {
  LevelLogStorage,
  lockDirectory,
  SegmentLogStorage,
  storedLogEngine,
} from '@kiwi/log-storage';
import type { Disk, DiskSpace, LogOptions, NodeLog } from './disk.ts';

const mebibyte = 1024 * 1024;

/** The file system of this machine. */
export const realDisk: Disk = {
  ...nodeFileSystem,
  readFile: (path) => readFile(path),
  status: async (path) => {
    const found = await stat(path);
    return { isFile: found.isFile(), version: `${found.ino} ${found.size} ${found.mtimeMs}` };
  },
  replaceFile,
  readFileNow: (path) => readFileSync(path),
  replaceFileNow,
  openScratch,
  resize,
  removeAll: (path) => rm(path, { recursive: true, force: true }),
  makePrivate,
  bytesIn,
  space,
  lock: lockDirectory,
  logStorage,
};

/** The name exists only for a moment. If a crash leaves it, the next call takes it over. */
function openScratch(path: string): ScratchFile {
  const file = openSync(path, 'w+', privateFileMode);
  try {
    rmSync(path);
  } catch (error) {
    closeSync(file);
    throw error;
  }
  const transfer = (move: typeof readSync, bytes: Uint8Array, position: number): void => {
    for (let done = 0; done < bytes.length;) {
      const count = move(file, bytes, done, bytes.length - done, position + done);
      if (count === 0) throw new Error(`${path} ends at byte ${position + done}`);
      done += count;
    }
  };
  return {
    write: (bytes, position) => transfer(writeSync as typeof readSync, bytes, position),
    read: (target, position) => transfer(readSync, target, position),
    close: () => closeSync(file),
  };
}

/** Neither a hole nor zeros would take space on every file system. */
function resize(path: string, bytes: number): Promise<void> {
  return withFile(open(path, 'a', privateFileMode), async (file) => {
    const { size } = await file.stat();
    if (bytes < size) await file.truncate(bytes);
    for (let at = size; at < bytes; at += mebibyte) {
      await file.appendFile(randomBytes(Math.min(mebibyte, bytes - at)));
    }
    await file.sync();
  });
}

function replaceFileNow(path: string, content: Uint8Array): void {
  const temporary = `${path}.${process.pid}.tmp`;
  try {
    withFileNow(temporary, 'w', (file) => {
      writeFileSync(file, content);
      fsyncSync(file);
    });
    renameSync(temporary, path);
  } catch (error) {
    rmSync(temporary, { force: true });
    throw error;
  }
  withFileNow(dirname(path), 'r', fsyncSync);
}

function withFileNow(path: string, flags: string, use: (file: number) => void): void {
  const file = openSync(path, flags, privateFileMode);
  try {
    use(file);
  } finally {
    closeSync(file);
  }
}

async function bytesIn(directory: string): Promise<number> {
  const names = await readdir(directory, { recursive: true }).catch((): string[] => []);
  const found = await Promise.all(
    names.map((name) => stat(join(directory, name)).catch(() => null)),
  );
  return found.reduce((sum, each) => sum + (each?.isFile() ? each.size : 0), 0);
}

function space(directory: string): DiskSpace | null {
  try {
    return spaceOf(statfsSync(directory));
  } catch {
    return null;
  }
}

/**
 * Linux counts blocks of `frsize`, which only newer releases of Node.js report. `bsize` is the same
 * on most volumes, but 256 times as much on a folder that Docker Desktop shares.
 */
export function spaceOf(
  volume: Pick<StatsFs, 'bavail' | 'bfree' | 'blocks' | 'bsize'> & { readonly frsize?: number },
): DiskSpace {
  const blockBytes = volume.frsize || volume.bsize;
  const usedBytes = (volume.blocks - volume.bfree) * blockBytes;
  return { bytes: usedBytes + volume.bavail * blockBytes, usedBytes };
}

/** With their defaults, both engines may keep 100 MiB for an empty log. */
function smallLog(slackBytes: number) {
  const fileBytes = Math.ceil(slackBytes / 4);
  return {
    segmentBytesMax: fileBytes,
    spareBytesMax: slackBytes,
    reclaimBytesMin: slackBytes,
    tuning: { writeBufferBytes: Math.min(fileBytes, 4 * mebibyte), fileBytesMax: fileBytes },
  };
}

async function logStorage(wanted: LogOptions): Promise<NodeLog> {
  const { directory, engine: configured, logger, wallClock, slackBytes = Infinity } = wanted;
  const engine = (await storedLogEngine(directory)) ?? configured;
  if (engine !== configured) logger.warn('log_engine_kept', { directory, engine, configured });
  const options = {
    directory,
    wallClock,
    logger: logger.child({ component: 'storage' }),
    ...(slackBytes < Infinity && smallLog(slackBytes)),
  };
  return engine === 'leveldb' ? new LevelLogStorage(options) : new SegmentLogStorage(options);
}
