// Tells whether the server's script was built from the compiler's latest output.
import { hash } from 'node:crypto';
import { existsSync, readdirSync, readFileSync, statSync } from 'node:fs';
import { join, relative } from 'node:path';
import { withDependencies } from './libraries.ts';
import { folderOf, root } from './workspace.ts';

export const scriptFolder = join(folderOf('kiwi-server'), 'dist/script');
export const inputsFile = join(scriptFolder, 'inputs.json');

const filesIn = (folder: string) =>
  readdirSync(folder, { recursive: true, encoding: 'utf8' }).map((file) => join(folder, file));

/** Lists the inputs with their hashes, which survive a copy and Nx's cache, unlike their times. */
export function describeInputs() {
  const files = [
    // The compiler keeps the hashes of a project's sources in this file.
    ...withDependencies(['kiwi-server']).map((name) => join(folderOf(name), 'dist/.tsbuildinfo')),
    join(folderOf('console'), 'dist/browser/.tsbuildinfo'),
    ...filesIn(join(folderOf('console'), 'page')),
    ...['package.json', 'package-lock.json', 'node_modules/.package-lock.json']
      .map((file) => join(root, file))
      .filter(existsSync),
    ...filesIn(join(root, 'tools/package')),
  ].filter((file) => statSync(file).isFile());
  const hashes = files.map((file) => [relative(root, file), hash('sha1', readFileSync(file))]);
  return JSON.stringify(Object.fromEntries(hashes.sort()));
}

export function isCurrent() {
  return existsSync(inputsFile) && readFileSync(inputsFile, 'utf8') === describeInputs();
}
