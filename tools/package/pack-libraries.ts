import {
  cpSync,
  mkdirSync,
  mkdtempSync,
  readdirSync,
  readFileSync,
  rmSync,
  writeFileSync,
} from 'node:fs';
import { join } from 'node:path';
import { bundledWith, withDependencies } from './libraries.ts';
import { compile, npmPack } from './programs.ts';
import { publishedManifest } from './published-manifest.ts';
import { writeLicenses } from './third-party-licenses.ts';
import { folderOf, manifestOf, root } from './workspace.ts';
import type { Manifest } from './workspace.ts';

/**
 * Packs libraries and returns the paths of the tarballs. Each library is compiled from scratch,
 * starting with its exports, so that the package contains neither test code nor leftovers of older
 * builds. There are no source maps, because the sources are not in the package.
 */
export function packLibraries(names: string[], destination: string) {
  // It is within the repository, because the compiler would otherwise not find @types/node.
  mkdirSync(join(root, 'dist'), { recursive: true });
  const stage = mkdtempSync(join(root, 'dist', 'stage-'));
  try {
    compile(withDependencies(names).map((name) => stageLibrary(name, join(stage, name))));
    for (const name of names) bundleInto(name, stage);
    return npmPack(
      names.map((name) => join(stage, name)),
      destination,
    );
  } finally {
    rmSync(stage, { recursive: true, force: true });
  }
}

/** Fills a folder with everything but the compiled code. */
function stageLibrary(name: string, folder: string) {
  const library = folderOf(name);
  const manifest = manifestOf(name);
  mkdirSync(join(folder, 'dist'), { recursive: true });
  writeJson(join(folder, 'package.json'), publishedManifest(manifest));
  writeJson(join(folder, 'tsconfig.json'), projectOf(library, manifest, folder));
  cpSync(join(library, 'README.md'), join(folder, 'README.md'));
  cpSync(join(root, 'LICENSE'), join(folder, 'LICENSE'));
  writeLicenses(join(folder, 'dist'), { dependencies: Object.keys(manifest.dependencies ?? {}) });
  // A library reads the nearest `proto/`, which in the repository is the one at the root.
  const extras = { proto: join(root, 'proto'), docs: join(library, 'docs') };
  for (const [extra, source] of Object.entries(extras)) {
    if (manifest.files.includes(extra)) cpSync(source, join(folder, extra), { recursive: true });
  }
  return folder;
}

/**
 * Puts compiled libraries into the `node_modules` of another. That one takes over their
 * dependencies, because npm would otherwise expect these in the tarball too.
 */
function bundleInto(name: string, stage: string) {
  if (bundledWith(name).length === 0) return;
  const noPeers = { peerDependencies: {}, peerDependenciesMeta: {} };
  const outer = { ...publishedManifest(manifestOf(name)), ...noPeers };
  const bundleDependencies: string[] = [];
  for (const library of bundledWith(name)) {
    const { dependencies, ...inner } = publishedManifest(manifestOf(library));
    const folder = join(stage, name, 'node_modules', inner.name);
    for (const part of inner.files) {
      cpSync(join(stage, library, part), join(folder, part), { recursive: true });
    }
    writeJson(join(folder, 'package.json'), { ...inner, ...noPeers });
    Object.assign(outer.dependencies, dependencies, { [inner.name]: inner.version });
    bundleDependencies.push(inner.name);
  }
  writeJson(join(stage, name, 'package.json'), { ...outer, bundleDependencies });
}

function projectOf(library: string, manifest: Manifest, folder: string) {
  const config = join(library, 'tsconfig.lib.json');
  const { references = [] }: { references?: { path: string }[] } = JSON.parse(
    readFileSync(config, 'utf8'),
  );
  return {
    extends: config,
    files: entryPointsOf(library, manifest).map((source) => join(library, source)),
    include: [],
    references: references.map(({ path }) => ({ path: join(library, path) })),
    compilerOptions: {
      rootDir: join(library, 'src'),
      outDir: join(folder, 'dist'),
      tsBuildInfoFile: join(folder, '.tsbuildinfo'),
      composite: false,
      incremental: true,
      declaration: true,
      declarationMap: false,
      sourceMap: false,
    },
  };
}

/** The exports, and the programs of threads, which no file imports. */
function entryPointsOf(library: string, manifest: Manifest) {
  const exported = Object.values(manifest.exports).flatMap((to) =>
    typeof to === 'string' ? [] : (to['@kiwi/source'] ?? []),
  );
  const threads = readdirSync(join(library, 'src'), { recursive: true, encoding: 'utf8' })
    .filter((file) => file.endsWith('-thread.ts'))
    .map((file) => join('src', file));
  return [...exported, ...threads];
}

function writeJson(path: string, value: unknown) {
  writeFileSync(path, `${JSON.stringify(value, null, 2)}\n`);
}
