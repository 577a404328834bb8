import { createRequire } from 'node:module';
import { constants } from 'node:os';
import type * as Koffi from 'koffi';

/**
 * A lock that belongs to one open file, and not to its process. It also excludes other threads,
 * outlasts other descriptors of the file, and ends with its holder. Node.js offers no such lock.
 */
export interface SystemLock {
  /** False if somebody else has the lock. @throws Error if this system cannot lock the file */
  take(descriptor: number): boolean;
  /** Closing is not enough, because a child process that is just starting shares the open file. */
  release(descriptor: number): void;
}

const LOCK_EX = 2;
const LOCK_NB = 4;
const LOCK_UN = 8;
const F_OFD_SETLK = 37;
const F_WRLCK = 1;
const F_UNLCK = 2;

/** `flock`, which works on directories too. */
export const wholeFileLock: SystemLock = {
  take: (descriptor) => isTaken(libc().flock(descriptor, LOCK_EX | LOCK_NB)),
  release: (descriptor) => void libc().flock(descriptor, LOCK_UN),
};

/** A lock that excludes LevelDB's record lock. Except on Linux, `flock` does so. */
export const recordLock: SystemLock =
  process.platform === 'linux'
    ? {
        take: (descriptor) => isTaken(setRecordLock(descriptor, F_WRLCK)),
        release: (descriptor) => void setRecordLock(descriptor, F_UNLCK),
      }
    : wholeFileLock;

function setRecordLock(descriptor: number, type: number): unknown {
  // Linux's `struct flock` begins with the type. Zeros in its other fields mean the whole file.
  const request = new Int16Array(32).fill(type, 0, 1);
  return libc().fcntl(descriptor, F_OFD_SETLK, 'void *', request);
}

function isTaken(result: unknown): boolean {
  if (result === 0) return true;
  const errno = libc().errno();
  if (errno === constants.errno.EAGAIN || errno === constants.errno.EACCES) return false;
  const [name] = Object.entries(constants.errno).find(([, number]) => number === errno) ?? [errno];
  throw new Error(`the file system answers ${name} to a lock`);
}

let loaded: ReturnType<typeof load> | undefined;
const libc = () => (loaded ??= load());

function load() {
  const koffi = createRequire(import.meta.url)('koffi') as typeof Koffi;
  const library = koffi.load(null);
  return {
    flock: library.func('int flock(int, int)'),
    fcntl: library.func('int fcntl(int, int, ...)'),
    errno: koffi.errno,
  };
}
