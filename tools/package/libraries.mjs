import { manifestOf } from './workspace.mjs';

/** The libraries that are meant for other projects. */
export const publishedLibraries = [
  'checkpoint-storage',
  'kernel',
  'log-storage',
  'raft-core',
  'raft-transport',
  'rdb',
  'resp-protocol',
  'scripting',
  'simulation',
];

/** The given projects, followed by all libraries of this repository that they need. */
export function withDependencies(names) {
  const all = new Set(names);
  for (const name of all) {
    for (const dependency of Object.keys(manifestOf(name).dependencies ?? {})) {
      if (isOwn(dependency)) all.add(dependency.replace('@kiwi/', ''));
    }
  }
  return [...all];
}

export function isOwn(packageName) {
  return packageName.startsWith('@kiwi/');
}
