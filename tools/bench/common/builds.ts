import { execFileSync } from 'node:child_process';
import { existsSync, mkdirSync, mkdtempSync, renameSync, rmSync } from 'node:fs';
import { homedir } from 'node:os';
import { join, resolve } from 'node:path';
import { pathToFileURL } from 'node:url';
import { serverMainOf } from '@kiwi/test-cluster';
import { versionOf } from './environment.ts';
import { say } from './program.ts';
import type { Launch } from './server.ts';

/** Outside the repository, whose tools would take a second workspace for a part of their own. */
export const cache = join(process.env.XDG_CACHE_HOME || join(homedir(), '.cache'), 'kiwi-bench');

export const buildHelp =
  'A build is a git revision or a built checkout. With "+tuned" at its end, Node.js gets the flags\n' +
  'that older releases asked their users to set. With "+slow", nodes burn 5 % more CPU time.\n' +
  'With "+threads", they have io-threads 3. Revisions are built once, in ~/.cache/kiwi-bench.';

const slowdownHook = new URL('slowdown-hook.ts', import.meta.url);
const variablesOf: Record<string, NodeJS.ProcessEnv> = {
  slow: { NODE_OPTIONS: `${process.env.NODE_OPTIONS ?? ''} --import=${slowdownHook}` },
  threads: { KIWI_SERVER_IO_THREADS: '3' },
};

export interface Build extends Required<Launch> {
  name: string;
}

export function buildOf(name: string): Build {
  const [, source = '', variant = ''] = /^(.*?)(?:\+(tuned|slow|threads))?$/.exec(name) ?? [];
  const checkout = existsSync(serverMainOf(source)) ? resolve(source) : checkoutOf(source);
  const variables = variablesOf[variant] ?? {};
  return { name: name === '.' ? 'Kiwi' : name, checkout, tuned: variant === 'tuned', variables };
}

/** A build, followed by those that the option `--against` lists. */
export function buildsOf(first: string, against: string | null) {
  return [first, ...(against?.split(',') ?? [])].map(buildOf);
}

/** A checkout that was only compiled would run an earlier bundle, or its separate modules. */
export async function requireBundle({ checkout }: Build) {
  const main = pathToFileURL(serverMainOf(checkout));
  // Up to release 1.4, the tools are JavaScript. In 1.1, the program makes this check itself.
  const tool = '../../../tools/package/script-inputs';
  const checker = [`${tool}.ts`, `${tool}.mjs`, 'load-script.js']
    .map((path) => new URL(path, main))
    .find(existsSync);
  if (checker === undefined) return;
  const { isCurrent }: { isCurrent?: (script: URL) => boolean } = await import(checker.href);
  if (isCurrent?.(new URL('script/kiwi.cjs', main)) !== false) return;
  throw new Error(`The bundle in ${checkout} is out of date. Run npm run build there.`);
}

/**
 * The first node that starts writes V8's code cache, with the functions that it has run. So builds
 * are only comparable if the same kind of node has written the cache of each.
 */
export function clearCodeCache({ checkout }: Build) {
  const folder = new URL('script/cache', pathToFileURL(serverMainOf(checkout)));
  rmSync(folder, { recursive: true, force: true });
}

function checkoutOf(revision: string) {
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
    const npm = (...args: string[]) => execFileSync('npm', args, { cwd, stdio: ['ignore', 2, 2] });
    npm('ci', '--ignore-scripts', '--no-audit', '--no-fund', '--prefer-offline');
    npm('run', '--silent', 'build');
    renameSync(cwd, checkout);
  } finally {
    rmSync(cwd, { recursive: true, force: true });
  }
  return checkout;
}
