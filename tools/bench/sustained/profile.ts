import { existsSync, renameSync } from 'node:fs';
import { join, resolve } from 'node:path';
import { pause, say } from '../common/program.ts';

const hook = new URL('profile-hook.ts', import.meta.url);

/** The environment of a node whose profile `recordProfile` can take. */
export function profilingVariables(directory) {
  return {
    NODE_OPTIONS: `${process.env.NODE_OPTIONS ?? ''} --import=${hook}`,
    BENCH_PROFILE: join(directory, 'profile'),
  };
}

/** Records the main thread of a node during an action, in a file of bench-results. */
export async function recordProfile(server, name, action) {
  const recorded = profilingVariables(server.directory).BENCH_PROFILE;
  process.kill(server.pid, 'SIGUSR2');
  await action();
  process.kill(server.pid, 'SIGUSR2');
  for (let waits = 0; waits < 600 && !existsSync(recorded); waits++) await pause(100);
  const file = resolve('bench-results', `${name}.cpuprofile`);
  renameSync(recorded, file);
  say(`Profile: ${file}`);
}
