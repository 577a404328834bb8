import { spawnSync } from 'node:child_process';
import { existsSync } from 'node:fs';

/**
 * Builds the server as users get it, unless the command line says `--no-build`. A fresh clone has
 * no compiled libraries, so a tool imports them only afterwards.
 */
export function build() {
  const cwd = new URL('../../', import.meta.url);
  const isBuilt = existsSync(new URL('libs/testing/test-cluster/dist/index.js', cwd));
  if (isBuilt && ['--no-build', '--help'].some((flag) => process.argv.includes(flag))) return;
  if (spawnSync('npm', ['run', '--silent', 'build'], { cwd, stdio: 'inherit' }).status !== 0) {
    process.stderr.write('Kiwi does not build. Has npm ci run?\n');
    process.exit(1);
  }
}
