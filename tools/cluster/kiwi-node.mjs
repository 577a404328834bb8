import { spawn, spawnSync } from 'node:child_process';
import { readFileSync } from 'node:fs';
import { delimiter, dirname, resolve } from 'node:path';
import { fileURLToPath } from 'node:url';

const root = fileURLToPath(new URL('../../', import.meta.url));

/** The compiled server. */
export const serverMain = serverMainOf(root);

export function serverMainOf(checkout) {
  return resolve(checkout, 'apps/kiwi-server/dist/main.js');
}

/** What releases up to a0638ac asked their users to set. The command now does that itself. */
const tuningOf = (env) => ({
  GLIBC_TUNABLES: 'glibc.malloc.hugetlb=1',
  NODE_OPTIONS: `${env.NODE_OPTIONS ?? ''} --max-semi-space-size=8`,
});

/** Builds the server as users get it. Does almost nothing when everything is up to date. */
export function buildServer() {
  const { status } = spawnSync('npm', ['run', '--silent', 'build'], {
    cwd: root,
    stdio: 'inherit',
  });
  if (status !== 0) throw new Error('Kiwi does not build. Has npm ci run?');
}

/** The members of a cluster on this machine, in the format of the configuration. */
export function localMembers(ports) {
  return ports.map((port, i) => `${i + 1}:127.0.0.1:${port}`);
}

/** The flags of node `id` of a cluster. Each node has its own data folder in `dataDirectory`. */
export function memberFlags(id, members, dataDirectory) {
  return [
    '--cluster-enabled=true',
    `--cluster-node-id=${id}`,
    `--cluster-members=${members.join(',')}`,
    `--cluster-data-dir=${dataDirectory}`,
  ];
}

/**
 * Starts a node in its own process group. Ctrl-C in a terminal signals the whole group, and a node
 * must receive only the signal from this tool, not a second one from the terminal. It starts as
 * when a user types `kiwi serve`. An older release may be `tuned` too.
 */
export function startNode(flags, options = {}) {
  const { env = process.env, stdio = ['ignore', 'pipe', 'pipe'], checkout = root } = options;
  const main = serverMainOf(checkout);
  // The compiler does not make the file executable.
  const [, interpreter] = /^#!(?:\/usr\/bin\/env )?(.*)/.exec(readFileSync(main, 'utf8'));
  const PATH = [dirname(process.execPath), env.PATH].join(delimiter);
  return spawn(interpreter, [main, ...flags], {
    stdio,
    env: { ...env, ...(options.tuned && tuningOf(env)), PATH },
    detached: true,
  });
}
