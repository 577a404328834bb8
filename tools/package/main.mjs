// Creates tarballs and prints their paths: npm run package -- [kiwi | library]... [--to folder]
// Without a name, it creates those of `kiwi` and of all libraries for other projects.
import { mkdirSync } from 'node:fs';
import { resolve } from 'node:path';
import { parseArgs } from 'node:util';
import { publishedLibraries, tarballsFor } from './libraries.mjs';
import { packLibraries } from './pack-libraries.mjs';
import { npmPack } from './programs.mjs';
import { root } from './workspace.mjs';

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
  process.stderr.write(`${error.message}\n`);
  process.exitCode = 1;
}
