// Builds what the package `kiwi` contains: the server with all libraries of this repository in a
// few files. npm runs this before it packs the repository, and after it fetched it by a git URL.
import { execFileSync } from 'node:child_process';
import { mkdirSync, readdirSync, rmSync } from 'node:fs';
import { join } from 'node:path';
import { fileURLToPath } from 'node:url';
import { bundleServer } from './bundle.mjs';
import { missingDependencies } from './missing-dependencies.mjs';

const root = fileURLToPath(new URL('../../', import.meta.url));
const output = join(root, 'dist');

async function main() {
  // `npm ci` prepares a checkout for work on Kiwi, which needs no package.
  if (process.env.npm_command === 'ci') return;
  const missing = missingDependencies(root, '@kiwi/kiwi-server');
  if (missing.length > 0) {
    throw new Error(`The dependencies of package.json lack ${missing.join(', ')}.`);
  }
  const compiler = join(root, 'node_modules', '.bin', 'tsc');
  execFileSync(compiler, ['--build', 'apps/kiwi-server/tsconfig.lib.json'], {
    cwd: root,
    stdio: 'inherit',
  });
  // `npm run package` puts the tarball here.
  mkdirSync(join(output, 'packages'), { recursive: true });
  for (const file of readdirSync(output, { withFileTypes: true })) {
    if (file.isFile() && file.name.endsWith('.js')) rmSync(join(output, file.name));
  }
  await bundleServer(output);
}

await main();
