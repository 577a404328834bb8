import { cFunction } from './c-library.ts';

const F_SETFD = 2;

/**
 * Runs another program in this process, which keeps its id and so receives the same signals. It
 * returns or throws only if that is impossible.
 *
 * @param descriptors stay open besides the standard streams
 */
export function replaceProcess(
  file: string,
  args: readonly string[],
  env: NodeJS.ProcessEnv,
  descriptors: readonly number[],
): void {
  // The `execve` of Node.js keeps only the standard streams.
  if (descriptors.length === 0) return process.execve?.(file, args, env);
  const fcntl = cFunction('int fcntl(int, int, ...)');
  const execve = cFunction('int execve(const char *, const char **, const char **)');
  // Node.js has marked all of them to be closed.
  for (const kept of [0, 1, 2, ...descriptors]) fcntl(kept, F_SETFD, 'int', 0);
  const variables = Object.entries(env).map(([name, value]) => `${name}=${value}`);
  execve(file, [...args, null], [...variables, null]);
}
