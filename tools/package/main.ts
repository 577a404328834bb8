// Creates tarballs and prints their paths: npm run package -- [kiwi | library]... [--to folder]
// Without a name, it creates those of `kiwi` and of all libraries for other projects.
import { mkdirSync } from 'node:fs';
import { resolve } from 'node:path';
import { parseArgs } from 'node:util';
import { publishedLibraries, tarballsFor } from './libraries.ts';
import { packLibraries } from './pack-libraries.ts';
import { npmPack } from './programs.ts';
import { root } from './workspace.ts';

function main() {
  const { values, positionals } = parseArgs({
    allowPositionals: true,
    options: { to: { type: 'string', default: 'dist/packages' } },
  });
  const known = ['kiwi', ...tarballsFor(publishedLibraries)];
  const names = positionals.length > 0 ? positionals : known;
  const unknown = names.find((name) => !known.includes(name));
  if (unknown !== undefined) {
    throw new Error(`There is no package "${unknown}". The packages are ${known.join(', ')}.`);
  }
  const folder = resolve(values.to);
  mkdirSync(folder, { recursive: true });
  const libraries = tarballsFor(names.filter((name) => name !== 'kiwi'));
  const tarballs = [
    ...(names.includes('kiwi') ? npmPack([root], folder) : []),
    ...(libraries.length > 0 ? packLibraries(libraries, folder) : []),
  ];
  process.stdout.write(`${tarballs.join('\n')}\n`);
}

try {
  main();
} catch (error) {
  process.stderr.write(`${(error as Error).message}\n`);
  process.exitCode = 1;
}
