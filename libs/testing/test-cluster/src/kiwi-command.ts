import { readFileSync } from 'node:fs';
import { delimiter, dirname, resolve } from 'node:path';
import { fileURLToPath } from 'node:url';
import type { Command } from './detached-server.ts';

const root = fileURLToPath(new URL('../../../../', import.meta.url));

export const serverMainOf = (checkout = root): string =>
  resolve(checkout, 'apps/kiwi-server/dist/main.js');

interface Build {
  /** A built checkout of any revision. The default is this one. */
  readonly checkout?: string;
  /** Adds what releases up to a0638ac asked their users to set. */
  readonly tuned?: boolean;
  readonly variables?: NodeJS.ProcessEnv;
}

/** What runs when a user types `kiwi` with these flags, and has exported no setting of Kiwi. */
export function kiwiCommand(flags: readonly string[], build: Build = {}): Command {
  const main = serverMainOf(build.checkout);
  // The compiler does not make the file executable.
  const program = /^#!(?:\/usr\/bin\/env )?(.*)/.exec(readFileSync(main, 'utf8'))?.[1] ?? 'node';
  const plain = Object.entries(process.env).filter(([name]) => !name.startsWith('KIWI_'));
  const env = { ...Object.fromEntries(plain), ...build.variables };
  env['PATH'] = [dirname(process.execPath), process.env['PATH']].join(delimiter);
  if (build.tuned) {
    env['GLIBC_TUNABLES'] = 'glibc.malloc.hugetlb=1';
    env['NODE_OPTIONS'] = `${env['NODE_OPTIONS'] ?? ''} --max-semi-space-size=8`;
  }
  return { program, args: [main, ...flags], env };
}
