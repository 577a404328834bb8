import { execFileSync } from 'node:child_process';
import type { SpawnSyncReturns } from 'node:child_process';
import { dirname, join } from 'node:path';
import { root } from './workspace.ts';

export const tsc = join(root, 'node_modules/@typescript/native/bin/tsc');

/** Compiles projects and what they refer to. It does almost nothing when they are up to date. */
export function compile(configs: string[]) {
  run(process.execPath, [tsc, '--build', ...configs]);
}

/** Returns the paths of the tarballs. */
export function npmPack(packageFolders: string[], destination: string) {
  const flags = ['--loglevel=error', '--pack-destination', destination];
  const lines = npm(['pack', ...flags, ...packageFolders]).split(/\r?\n/);
  return lines.filter((line) => line.endsWith('.tgz')).map((name) => join(destination, name));
}

/** On Windows, the command `npm` is a batch file, which only a shell can start. */
function npm(args: string[]) {
  if (process.platform !== 'win32') return run('npm', args);
  const besideNode = join(dirname(process.execPath), 'node_modules/npm/bin/npm-cli.js');
  return run(process.execPath, [process.env.npm_execpath ?? besideNode, ...args]);
}

function run(program: string, args: string[]) {
  try {
    return execFileSync(program, args, {
      cwd: root,
      encoding: 'utf8',
      stdio: ['ignore', 'pipe', 'pipe'],
    });
  } catch (cause) {
    const { stdout, stderr, message } = cause as Error & SpawnSyncReturns<string | null>;
    const output = stdout === null ? message : `${stdout}${stderr}`;
    throw new Error(`${program} ${args.join(' ')} failed:\n${output}`, { cause });
  }
}
