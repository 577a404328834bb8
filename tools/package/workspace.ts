import { readFileSync, readdirSync, realpathSync } from 'node:fs';
import { join } from 'node:path';
import { fileURLToPath } from 'node:url';

export const root = fileURLToPath(new URL('../../', import.meta.url));

export const rootManifest = JSON.parse(readFileSync(join(root, 'package.json'), 'utf8'));

/** Returns the folder of a project, such as `raft-core`. npm links each one by its name. */
export function folderOf(name, checkout = root) {
  return realpathSync(join(checkout, 'node_modules/@kiwi', name.replace('@kiwi/', '')));
}

export function manifestOf(name) {
  return JSON.parse(readFileSync(join(folderOf(name), 'package.json'), 'utf8'));
}

/** The names of all projects, without `@kiwi/`. */
export function projectNames() {
  return readdirSync(join(root, 'node_modules/@kiwi'));
}
