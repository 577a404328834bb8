// Runs the benchmark of a library: npm run bench -- library NAME.
import { spawnSync } from 'node:child_process';
import { manifestOf, projectNames } from '../package/workspace.mjs';

/** The Nx targets by name. `bench-steps` of keyspace is called `keyspace-steps`. */
const targets = new Map(
  projectNames().flatMap((library) => {
    const { nx } = manifestOf(library);
    return Object.keys(nx?.targets ?? {})
      .filter((target) => target.startsWith('bench'))
      .map((target) => [target.replace('bench', library), `${library}:${target}`]);
  }),
);

const [name, ...options] = process.argv.slice(2);
if (targets.has(name)) {
  const { status } = spawnSync('nx', ['run', targets.get(name), ...options], { stdio: 'inherit' });
  process.exitCode = status ?? 1;
} else {
  process.stdout.write(
    `npm run bench -- library NAME\n\nNames: ${[...targets.keys()].join(', ')}\n`,
  );
  process.exitCode = name === '--help' ? 0 : 1;
}
