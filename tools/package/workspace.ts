import { readFileSync, realpathSync } from 'node:fs';
import { join } from 'node:path';
import { fileURLToPath } from 'node:url';

/** What the tools read of a package.json in this repository. */
export interface Manifest {
  name: string;
  version: string;
  description?: string;
  type: string;
  license: string;
  exports: Record<string, ExportTarget>;
  files: string[];
  dependencies?: Record<string, string>;
}

export type ExportTarget = string | { '@kiwi/source'?: string; types?: string; default: string };

interface RootManifest {
  version: string;
  engines: { node: string };
  dependencies: Record<string, string>;
}

export const root = fileURLToPath(new URL('../../', import.meta.url));

export const rootManifest: RootManifest = JSON.parse(
  readFileSync(join(root, 'package.json'), 'utf8'),
);

/** Returns the folder of a project, such as `raft-core`. npm links each one by its name. */
export function folderOf(name: string) {
  return realpathSync(join(root, 'node_modules/@kiwi', name.replace('@kiwi/', '')));
}

export function manifestOf(name: string): Manifest {
  return JSON.parse(readFileSync(join(folderOf(name), 'package.json'), 'utf8'));
}
