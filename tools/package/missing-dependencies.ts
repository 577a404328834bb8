import { isOwn, withDependencies } from './libraries.ts';
import { manifestOf, rootManifest } from './workspace.ts';

/**
 * What a project of this repository needs from others, itself and through its libraries, and what
 * the package.json at the root does not list with the same version.
 */
export function missingDependencies(project: string) {
  const listed = rootManifest.dependencies;
  const missing = withDependencies([project])
    .flatMap((name) => Object.entries(manifestOf(name).dependencies ?? {}))
    .filter(([dependency, version]) => !isOwn(dependency) && listed[dependency] !== version)
    .map(([dependency, version]) => `${dependency} ${version}`);
  return [...new Set(missing)];
}
