// Builds what the package `kiwi` contains: the server with all libraries of this repository in a
// few files. npm runs this before it packs the repository, and after it fetched it by a git URL.
import { mkdirSync, readdirSync, rmSync } from 'node:fs';
import { join } from 'node:path';
import { bundleServer, otherProjects } from './bundle.ts';
import { missingDependencies } from './missing-dependencies.ts';
import { compile } from './programs.ts';
import { buildScript } from './script.ts';
import { writeLicenses } from './third-party-licenses.ts';
import { root } from './workspace.ts';

const output = join(root, 'dist');

async function main() {
  // `npm ci` prepares a checkout for work on Kiwi, which needs no package.
  if (process.env.npm_command === 'ci') return;
  const missing = missingDependencies('kiwi-server');
  if (missing.length > 0) {
    throw new Error(`The dependencies of package.json lack ${missing.join(', ')}.`);
  }
  compile(['apps/kiwi-server/tsconfig.lib.json']);
  mkdirSync(output, { recursive: true });
  for (const file of readdirSync(output, { withFileTypes: true })) {
    if (file.isFile() && file.name.endsWith('.js')) rmSync(join(output, file.name));
  }
  rmSync(join(output, 'script'), { recursive: true, force: true });
  const bundled = [...(await bundleServer(output)), ...(await buildScript(join(output, 'script')))];
  writeLicenses(output, { bundled, dependencies: otherProjects });
}

await main();
