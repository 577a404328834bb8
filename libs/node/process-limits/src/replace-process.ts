import { createRequire } from 'node:module';
import type * as Koffi from 'koffi';

type Execve = (file: string, args: readonly string[], env: NodeJS.ProcessEnv) => void;

const F_SETFD = 2;

/**
 * Runs another program in this process, which keeps its id and so receives the same signals. It
 * returns or throws only if that is impossible.
 */
export const replaceProcess: Execve = (process as { execve?: Execve }).execve ?? throughLibc;

/** Node.js has no `execve` before 22.15. */
function throughLibc(file: string, args: readonly string[], env: NodeJS.ProcessEnv): void {
  const libc = (createRequire(import.meta.url)('koffi') as typeof Koffi).load(null);
  const fcntl = libc.func('int fcntl(int, int, ...)');
  const execve = libc.func('int execve(const char *, const char **, const char **)');
  // Node.js has marked the standard streams to be closed.
  for (const stream of [0, 1, 2]) fcntl(stream, F_SETFD, 'int', 0);
  const variables = Object.entries(env).map(([name, value]) => `${name}=${value}`);
  execve(file, [...args, null], [...variables, null]);
}
