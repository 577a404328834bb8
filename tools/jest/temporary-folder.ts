import { accessSync, constants, mkdirSync, rmSync, statfsSync, writeFileSync } from 'node:fs';

const inMemory = '/dev/shm/kiwi-tests';
/** More than the tests of two workers need. */
const bytesMin = 4 * 1024 ** 3;

/** Throws on a mount with `noexec`, as Docker's is. Some tests run or load temporary files. */
function checkExecutable(folder: string): void {
  const probe = `${folder}/probe-${process.pid}`;
  writeFileSync(probe, '', { mode: 0o700 });
  try {
    accessSync(probe, constants.X_OK);
  } finally {
    rmSync(probe);
  }
}

/**
 * Where tests keep their files. They kill processes, never the machine, so their data survives in
 * memory too, and they need not wait for a disk.
 */
export function useTemporaryFolder(): void {
  try {
    const { bavail, bsize } = statfsSync('/dev/shm');
    if (process.env.TMPDIR !== undefined || bavail * bsize < bytesMin) return;
    mkdirSync(inMemory, { recursive: true });
    checkExecutable(inMemory);
    process.env.TMPDIR = inMemory;
  } catch {
    // Without usable shared memory, the system's folder does as well.
  }
}
