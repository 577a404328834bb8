import { manifestOf } from './workspace.ts';

/** The libraries that are meant for other projects. */
export const publishedLibraries = [
  'checkpoint-storage',
  'kernel',
  'log-storage',
  'raft-core',
  'raft-transport',
  'rdb',
  'replica',
  'resp-protocol',
  'scripting',
  'simulation',
];

/** The given projects, followed by all libraries of this repository that they need. */
export function withDependencies(names: string[]) {
  const all = new Set(names);
  for (const name of all) {
    for (const dependency of Object.keys(manifestOf(name).dependencies ?? {})) {
      if (isOwn(dependency)) all.add(dependency.replace('@kiwi/', ''));
    }
  }
  return [...all];
}

/** The libraries inside another's tarball. A service installs `replica` and nothing else. */
export function bundledWith(name: string) {
  return name === 'replica' ? withDependencies([name]).slice(1) : [];
}

/** The tarballs that a user of these libraries installs. */
export function tarballsFor(names: string[]) {
  const of = (name: string) => (bundledWith(name).length > 0 ? name : withDependencies([name]));
  return [...new Set([...names, ...names.flatMap(of)])];
}

export function isOwn(packageName: string) {
  return packageName.startsWith('@kiwi/');
}
