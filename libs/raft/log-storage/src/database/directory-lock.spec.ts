import { execFileSync, spawn } from 'node:child_process';
import { once } from 'node:events';
import {
  cpSync,
  mkdtempSync,
  readdirSync,
  readFileSync,
  rmSync,
  symlinkSync,
  writeFileSync,
} from 'node:fs';
import { createRequire } from 'node:module';
import { tmpdir } from 'node:os';
import { join } from 'node:path';
import { afterEach, beforeEach, describe, expect, it, jest } from '@jest/globals';
import { silentLogger } from '@kiwi/kernel';
import type { LogStorage } from '@kiwi/raft-core';
import { LevelLogStorage, lockDirectory, SegmentLogStorage } from '../index.ts';
import { wholeFileLock } from './system-locks.ts';

const locked = { code: 'KIWI_STORAGE_LOCKED' };
let parent = '';
let directory = '';
const storages: LogStorage[] = [];

beforeEach(() => {
  parent = mkdtempSync(join(tmpdir(), 'kiwi-lock-'));
  directory = join(parent, 'long ü#% '.repeat(20), 'log');
});
afterEach(async () => {
  jest.restoreAllMocks();
  for (const storage of storages.splice(0)) await storage.close();
  rmSync(parent, { recursive: true });
});

/** A program that takes only LevelDB's lock, until its input ends. */
const olderRelease = (): string[] => [
  '-e',
  `new (require(process.argv[1]).Level)(process.argv[2]).open()
     .then(() => 'open', (error) => error.cause.code).then(console.log);
   process.stdin.resume();`,
  createRequire(import.meta.url).resolve('level'),
  directory,
];
const resultOfOlderRelease = () => String(execFileSync(process.execPath, olderRelease())).trim();

describe.each([SegmentLogStorage, LevelLogStorage])('The directory of %p', (Storage) => {
  async function open(path = directory): Promise<LogStorage> {
    const storage = new Storage({ directory: path });
    await storage.open();
    storages.push(storage);
    return storage;
  }

  it('stays locked under every name, after refusals and after a copy, until it closes', async () => {
    const storage = await open();
    symlinkSync(directory, join(parent, 'link'));
    cpSync(directory, join(parent, 'copy'), { recursive: true });
    for (const path of [directory, join(parent, 'link'), `${directory}/.`]) {
      await expect(open(path)).rejects.toMatchObject(locked);
    }
    expect(resultOfOlderRelease()).toBe('LEVEL_LOCKED');
    await open(join(parent, 'copy'));
    await storage.close();
    expect(resultOfOlderRelease()).toBe('open');
    await open();
  });

  it('goes to exactly one of several that open it at once', async () => {
    const paths = Array.from({ length: 8 }, (_, i) => directory + '/.'.repeat(i));
    const results = await Promise.allSettled(paths.map((path) => open(path)));
    const refused = results.filter(({ status }) => status === 'rejected');
    expect(refused).toMatchObject(Array.from({ length: 7 }, () => ({ reason: locked })));
  });

  it('is refused while an older release has it, and is free once that is killed', async () => {
    await (await open()).close();
    const child = spawn(process.execPath, olderRelease());
    try {
      await once(child.stdout, 'data');
      await expect(open()).rejects.toMatchObject(locked);
      await expect(lockDirectory(directory)).rejects.toMatchObject(locked);
    } finally {
      child.kill('SIGKILL');
      await once(child, 'exit');
    }
    await open();
  });

  it('is free after it has failed to open', async () => {
    await (await open()).close();
    const current = readFileSync(join(directory, 'CURRENT'));
    rmSync(join(directory, 'CURRENT'));
    await expect(open()).rejects.toMatchObject({ code: 'KIWI_LOG_CORRUPT' });
    writeFileSync(join(directory, 'CURRENT'), current);
    await open();
  });
});

describe('The lock of a directory', () => {
  it('leaves no file, and cannot release the lock of its successor', async () => {
    const first = await lockDirectory(directory);
    first.release();
    const second = await lockDirectory(directory);
    first.release();
    await expect(lockDirectory(directory)).rejects.toMatchObject(locked);
    expect(readdirSync(directory)).toEqual([]);
    second.release();
  });

  it('warns on a system that cannot lock', async () => {
    const { take } = wholeFileLock;
    jest.spyOn(wholeFileLock, 'take').mockImplementation(() => take(-1));
    const warn = jest.fn();
    await lockDirectory(directory, { ...silentLogger, warn });
    const reason = 'the file system answers EBADF to a lock';
    expect(warn).toHaveBeenCalledWith('directory_lock_weak', { directory, reason });
  });
});
