import { execFileSync } from 'node:child_process';
import { join } from 'node:path';
import { root } from './workspace.mjs';

/** Compiles projects and what they refer to. It does almost nothing when they are up to date. */
export function compile(configs) {
  run(join(root, 'node_modules', '.bin', 'tsc'), ['--build', ...configs]);
}

/** Returns the paths of the tarballs. */
export function npmPack(packageFolders, destination) {
  const flags = ['--loglevel=error', '--pack-destination', destination];
  const lines = run('npm', ['pack', ...flags, ...packageFolders]).split('\n');
  return lines.filter((line) => line.endsWith('.tgz')).map((name) => join(destination, name));
}

function run(program, args) {
  try {
    return execFileSync(program, args, {
      cwd: root,
      encoding: 'utf8',
      stdio: ['ignore', 'pipe', 'pipe'],
    });
  } catch (cause) {
    const output = cause.stdout === null ? cause.message : `${cause.stdout}${cause.stderr}`;
    throw new Error(`${program} ${args.join(' ')} failed:\n${output}`, { cause });
  }
}
