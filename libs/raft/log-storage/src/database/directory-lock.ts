import { closeSync, existsSync, openSync, renameSync, rmSync } from 'node:fs';
import { join } from 'node:path';
import { KiwiError, messageOf, silentLogger } from '@kiwi/kernel';
import type { Logger } from '@kiwi/kernel';
import { createDirectory } from '@kiwi/kernel/files';
import { lockedError, openError } from './storage-errors.ts';
import { recordLock, wholeFileLock } from './system-locks.ts';
import type { SystemLock } from './system-locks.ts';

export interface DirectoryLock {
  /** Further calls do nothing. */
  release(): void;
}

const levelLockFile = 'LOCK';
const noLock: DirectoryLock = { release: () => undefined };

/**
 * Creates a directory if necessary, and locks it against every other caller on this machine, by
 * whatever path. The lock leaves no file, and ends with its thread at the latest. A system without
 * such locks gets the warning `directory_lock_weak`. On Windows it locks nothing.
 *
 * @throws StorageError `KIWI_STORAGE_LOCKED`, also if another process has a LevelDB database open
 *   there, or `KIWI_STORAGE_OPEN_FAILED`
 */
export async function lockDirectory(
  directory: string,
  logger: Logger = silentLogger,
): Promise<DirectoryLock> {
  // LevelDB's own lock belongs to its handle there, so a log needs no other.
  if (process.platform === 'win32') return noLock;
  let lock: DirectoryLock | null = null;
  try {
    await createDirectory(directory);
    lock = hold(openSync(directory, 'r'), wholeFileLock, directory, logger);
    const file = join(directory, levelLockFile);
    if (lock !== null && existsSync(file)) {
      hold(openSync(file, 'r+'), recordLock, directory, silentLogger)?.release();
    }
    return lock ?? noLock;
  } catch (error) {
    lock?.release();
    throw error instanceof KiwiError ? error : openError(directory, error);
  }
}

/**
 * Makes the lock of an open LevelDB database last. Other hosts of a network file system see only
 * that lock, and a process loses it when it closes any descriptor of the file, as a copy does. A
 * file with a better lock takes its place, so that the name is never without one.
 */
export function replaceLevelLock(directory: string, logger: Logger): DirectoryLock {
  if (process.platform === 'win32') return noLock;
  const file = join(directory, levelLockFile);
  const next = `${file}.new`;
  const lock = hold(openSync(next, 'w'), recordLock, directory, logger);
  try {
    if (lock === null) rmSync(next);
    else renameSync(next, file);
    return lock ?? noLock;
  } catch (error) {
    lock?.release();
    throw error;
  }
}

/** Takes over the descriptor. Null if the system cannot lock it. */
function hold(
  descriptor: number,
  kind: SystemLock,
  directory: string,
  logger: Logger,
): DirectoryLock | null {
  let isHeld = false;
  try {
    isHeld = kind.take(descriptor);
  } catch (error) {
    logger.warn('directory_lock_weak', { directory, reason: messageOf(error) });
    return null;
  } finally {
    if (!isHeld) closeSync(descriptor);
  }
  if (!isHeld) throw lockedError(directory);
  return {
    release() {
      if (!isHeld) return;
      isHeld = false;
      kind.release(descriptor);
      closeSync(descriptor);
    },
  };
}
