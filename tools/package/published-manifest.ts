import { isOwn } from './libraries.ts';
import { manifestOf, rootManifest } from './workspace.ts';
import type { ExportTarget, Manifest } from './workspace.ts';

/**
 * The package.json for the tarball: that of the workspace without entries that are only valid
 * there.
 *
 * Kiwi's own libraries become optional peers. They are in no registry, so npm must not look for one
 * there when the user forgets its tarball: a package of that name would be somebody else's.
 */
export function publishedManifest(manifest: Manifest) {
  const { name, version, type, license, description } = manifest;
  const needed = Object.entries(manifest.dependencies ?? {});
  const own = Object.fromEntries(needed.filter(([dependency]) => isOwn(dependency)));
  return {
    name,
    version,
    description,
    type,
    license,
    engines: rootManifest.engines,
    sideEffects: false,
    exports: mapValues(manifest.exports, publishedTarget),
    files: manifest.files,
    dependencies: Object.fromEntries(needed.filter(([dependency]) => !isOwn(dependency))),
    peerDependencies: mapValues(own, (_, peer) => `^${manifestOf(peer).version}`),
    peerDependenciesMeta: mapValues(own, () => ({ optional: true })),
  };
}

/** Removes the condition for the TypeScript sources. */
function publishedTarget(target: ExportTarget) {
  if (typeof target === 'string') return target;
  const { types, default: compiled } = target;
  return { types, default: compiled };
}

function mapValues<T, U>(object: Record<string, T>, map: (value: T, key: string) => U) {
  return Object.fromEntries(Object.entries(object).map(([key, value]) => [key, map(value, key)]));
}
