import { spawn } from 'node:child_process';
import { once } from 'node:events';
import type { Server } from '../common/server.ts';

/**
 * Node.js cannot call posix_fadvise, and a `dd` for each file would take a core from the servers.
 * The program prints a line after its first pass, and ends when its input closes.
 */
const dropper = `
import os, select, sys, time
def drop(youngest):
    for top in sys.argv[1:]:
        for folder, _, names in os.walk(top):
            for name in names:
                try:
                    file = os.open(os.path.join(folder, name), os.O_RDONLY)
                except OSError:
                    continue
                if time.time() - os.fstat(file).st_mtime >= youngest:
                    os.posix_fadvise(file, 0, 0, os.POSIX_FADV_DONTNEED)
                os.close(file)
drop(0)
print(flush=True)
while not select.select([sys.stdin], [], [], 0.1)[0]:
    drop(1)
`;

/**
 * Drops the files of the servers from the page cache before an action, and ten times a second
 * during it. The repeats spare files that have changed within a second, because an append to a log
 * would otherwise have to read its last page again.
 */
export async function withoutPageCache<T>(servers: Server[], action: () => Promise<T>) {
  const args = ['-c', dropper, ...servers.map(({ directory }) => directory)];
  const child = spawn('python3', args, { stdio: ['pipe', 'pipe', 'inherit'], detached: true });
  const ended = once(child, 'exit').then(([code]) => {
    if (code !== 0) throw new Error('python3 could not drop files from the page cache.');
  });
  try {
    await Promise.race([once(child.stdout, 'data'), ended]);
    return await action();
  } finally {
    child.stdin.destroy();
    await ended;
  }
}
