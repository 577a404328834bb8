import { existsSync, renameSync } from 'node:fs';
import { join, resolve } from 'node:path';
import { pause, say } from '../common/program.ts';
import type { Server } from '../common/server.ts';

const hook = new URL('profile-hook.ts', import.meta.url);

/** The environment of a node whose profile `recordProfile` can take. */
export function profilingVariables(directory: string) {
  return {
    NODE_OPTIONS: `${process.env.NODE_OPTIONS ?? ''} --import=${hook}`,
    BENCH_PROFILE: join(directory, 'profile'),
  };
}

/** Records the main thread of a node during an action, in a file of bench-results. */
export async function recordProfile(server: Server, name: string, action: () => unknown) {
  const recorded = profilingVariables(server.directory).BENCH_PROFILE;
  process.kill(server.processId, 'SIGUSR2');
  await action();
  process.kill(server.processId, 'SIGUSR2');
  for (let waits = 0; waits < 600 && !existsSync(recorded); waits++) await pause(100);
  const file = resolve('bench-results', `${name}.cpuprofile`);
  renameSync(recorded, file);
  say(`Profile: ${file}`);
}
