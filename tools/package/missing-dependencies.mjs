import { readFileSync } from 'node:fs';
import { join } from 'node:path';
import { manifestOf } from './workspace.mjs';

/**
 * What a project of this repository needs from others, itself and through its libraries, and what
 * the package.json at the root does not list with the same version.
 */
export function missingDependencies(root, project) {
  const listed = readManifest(root).dependencies;
  const missing = new Set();
  const seen = new Set();
  const visit = (name) => {
    if (seen.has(name)) return;
    seen.add(name);
    for (const [dependency, version] of Object.entries(manifestOf(name).dependencies ?? {})) {
      if (dependency.startsWith('@kiwi/')) visit(dependency);
      else if (listed[dependency] !== version) missing.add(`${dependency} ${version}`);
    }
  };
  visit(project);
  return [...missing];
}

function readManifest(folder) {
  return JSON.parse(readFileSync(join(folder, 'package.json'), 'utf8'));
}
