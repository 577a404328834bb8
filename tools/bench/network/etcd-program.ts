import { execFileSync } from 'node:child_process';
import { existsSync, mkdirSync, rmSync } from 'node:fs';
import { join } from 'node:path';
import { cache } from '../common/builds.ts';
import { say } from '../common/program.ts';

export const etcdVersion = '3.7.5';
const server = 'go.etcd.io/etcd/server/v3';

/** Builds etcd once from its Go module, because Debian and conda-forge have only old releases. */
export function etcdProgram() {
  const folder = join(cache, `etcd-${etcdVersion}`);
  const program = join(folder, 'etcd');
  if (existsSync(program)) return program;
  say(`Building etcd ${etcdVersion} once, in ${folder}.`);
  rmSync(folder, { recursive: true, force: true });
  mkdirSync(folder, { recursive: true });
  const go = (...args: string[]) => execFileSync('go', args, { cwd: folder, stdio: 'pipe' });
  // `go install` refuses this module for its replace directives, which a dependent module ignores.
  go('mod', 'init', 'rival');
  go('get', `${server}@v${etcdVersion}`);
  go('build', '-o', program, server);
  return program;
}
