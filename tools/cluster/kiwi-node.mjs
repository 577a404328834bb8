import { spawn, spawnSync } from 'node:child_process';
import { resolve } from 'node:path';
import { fileURLToPath } from 'node:url';

const root = fileURLToPath(new URL('../../', import.meta.url));

/** The compiled server. */
export const serverMain = serverMainOf(root);

export function serverMainOf(checkout) {
  return resolve(checkout, 'apps/kiwi-server/dist/main.js');
}

/**
 * The flags of the target `serve`. Long-lived data is outside the heap, and a small young
 * generation stays in the processor's caches.
 */
const engineFlags = ['--max-semi-space-size=8'];
/**
 * Also like `serve`: where Linux supports it on request (`madvise`), the large memory ranges with
 * keys and values use huge pages.
 */
const engineEnvironment = { GLIBC_TUNABLES: 'glibc.malloc.hugetlb=1' };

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
 * must receive only the signal from this tool, not a second one from the terminal. Unless
 * it is `tuned`, Node.js gets no flags, as when a user types `kiwi serve`.
 */
export function startNode(flags, options = {}) {
  const { env = process.env, stdio = ['ignore', 'pipe', 'pipe'], checkout = root } = options;
  const [ownFlags, ownEnvironment] =
    options.tuned === false ? [[], {}] : [engineFlags, engineEnvironment];
  return spawn(process.execPath, [...ownFlags, serverMainOf(checkout), ...flags], {
    stdio,
    env: { ...ownEnvironment, ...env },
    detached: true,
  });
}
