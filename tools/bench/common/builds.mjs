import { execFileSync } from 'node:child_process';
import { existsSync, mkdirSync, mkdtempSync, readFileSync, renameSync, rmSync } from 'node:fs';
import { homedir } from 'node:os';
import { join, resolve } from 'node:path';
import { serverMainOf } from '../../cluster/kiwi-node.mjs';
import { versionOf } from './environment.mjs';
import { say } from './program.mjs';

/** Outside the repository, whose tools would take a second workspace for a part of their own. */
export const cache = join(process.env.XDG_CACHE_HOME || join(homedir(), '.cache'), 'kiwi-bench');

export const buildHelp =
  'A build is a git revision or a built checkout. With "+tuned" at its end, Node.js gets the flags\n' +
  'that older releases asked their users to set. With "+direct", members use direct streams.\n' +
  'Revisions are built once, in ~/.cache/kiwi-bench.';

/** The name of a build, and its `checkout`, `tuned` and `variables` for `Server.node`. */
export function buildOf(name) {
  const [, source, variant] = /^(.*?)(?:\+(tuned|direct))?$/.exec(name);
  const checkout = existsSync(serverMainOf(source)) ? resolve(source) : checkoutOf(source);
  const variables = variant === 'direct' ? { KIWI_RAFT_DIRECT_STREAMS: 'true' } : {};
  return { name: name === '.' ? 'Kiwi' : name, checkout, tuned: variant === 'tuned', variables };
}

/** Whether a build has direct streams but no setting for them, as release 1.0. */
export function isAlwaysDirect({ checkout }) {
  if (!existsSync(join(checkout, 'libs/raft/raft-transport/src/direct'))) return false;
  return !readFileSync(join(checkout, 'docs/configuration.md'), 'utf8').includes('direct_streams');
}

function checkoutOf(revision) {
  const commit = versionOf('git', ['rev-parse', '--verify', '--quiet', `${revision}^{commit}`]);
  if (commit === null) throw new Error(`"${revision}" is no git revision and no built checkout.`);
  const checkout = join(cache, commit);
  if (existsSync(checkout)) return checkout;
  say(`Building ${revision} in ${checkout}.`);
  mkdirSync(cache, { recursive: true });
  // Under another name, so that a build that is interrupted never counts as complete.
  const cwd = mkdtempSync(`${checkout}-part-`);
  try {
    const input = execFileSync('git', ['archive', commit], { maxBuffer: Infinity });
    execFileSync('tar', ['-x'], { cwd, input });
    const npm = (...args) => execFileSync('npm', args, { cwd, stdio: ['ignore', 2, 2] });
    npm('ci', '--ignore-scripts', '--no-audit', '--no-fund', '--prefer-offline');
    npm('run', '--silent', 'build');
    renameSync(cwd, checkout);
  } finally {
    rmSync(cwd, { recursive: true, force: true });
  }
  return checkout;
}
