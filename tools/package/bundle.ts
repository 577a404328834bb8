import { cpSync, readdirSync, readFileSync, rmSync, writeFileSync } from 'node:fs';
import { join, relative } from 'node:path';
import { build } from 'esbuild';
import type { BuildOptions, Plugin } from 'esbuild';
import { replaceFile } from './replace-file.ts';
import { root, rootManifest } from './workspace.ts';

export const server = join(root, 'apps/kiwi-server/dist');
const embedded = join(server, 'embedded');

export const otherProjects = Object.keys(rootManifest.dependencies);

/** A node starts these threads from files beside its code. */
export const threads = {
  'watchdog-thread': join(server, 'watchdog/watchdog-thread.js'),
  'compaction-thread': join(server, 'compaction/compaction-thread.js'),
  'io-thread': join(root, 'libs/node/listener/dist/io-threads/io-thread.js'),
  'busy-signal-thread': join(root, 'libs/raft/raft-transport/dist/busy/busy-signal-thread.js'),
};

/** Libraries read their version from their own package.json, which is not in the package. */
const inlineVersions: Plugin = {
  name: 'inline-versions',
  setup(bundler) {
    bundler.onLoad({ filter: /[/\\]dist[/\\](.*[/\\])?(own-)?release\.js$/ }, ({ path }) => ({
      contents: readFileSync(path, 'utf8').replace(
        /createRequire\(import\.meta\.url\)\('[./]*package\.json'\)/,
        JSON.stringify({ version: rootManifest.version }),
      ),
    }));
  },
};

export const commonOptions = {
  bundle: true,
  format: 'esm',
  platform: 'node',
  target: 'node26',
  external: otherProjects,
  plugins: [inlineVersions],
  logLevel: 'warning',
  absWorkingDir: root,
  metafile: true,
} satisfies BuildOptions;

/** The files of the web console are for browsers, so they are only copied. */
export function copyConsole(folder: string) {
  for (const files of ['page', 'dist/browser']) {
    const source = join(root, 'libs/operation/console', files);
    const copy = join(folder, 'console', files);
    const names = fileNamesIn(source).filter((name) => !/\.d\.ts$|tsbuildinfo$/.test(name));
    for (const name of names) replaceFile(join(copy, name), readFileSync(join(source, name)));
    for (const name of fileNamesIn(copy)) if (!names.includes(name)) rmSync(join(copy, name));
  }
}

function fileNamesIn(folder: string) {
  return readdirSync(folder, { recursive: true, withFileTypes: true })
    .filter((entry) => entry.isFile())
    .map(({ parentPath, name }) => relative(folder, join(parentPath, name)));
}

/** Adds to `index.js` its types, and its counterpart for CommonJS. */
function completeIndex(folder: string) {
  const types = ['types.d.ts', 'index.d.ts']
    .map((file) => readFileSync(join(embedded, file), 'utf8'))
    .join('\n')
    .replaceAll(/^(?:\/\/# sourceMappingURL=.*|.* from '\.\/types\.ts';)\n?/gm, '');
  for (const file of ['index.d.ts', 'index.d.cts']) writeFileSync(join(folder, file), types);
  cpSync(new URL('require-entry.cjs', import.meta.url), join(folder, 'index.cjs'));
}

/**
 * Puts the compiled server and its libraries into a few files: the program `kiwi.js`, `index.js`
 * for other programs, and what they load. They start in half the time. Packages of other projects
 * stay separate. Returns the files that it bundles.
 */
export async function bundleServer(folder: string) {
  copyConsole(folder);
  completeIndex(folder);
  const { metafile } = await build({
    ...commonOptions,
    entryPoints: {
      ...threads,
      kiwi: join(server, 'main.js'),
      index: join(embedded, 'index.js'),
      'nodes-thread': join(embedded, 'thread/nodes-thread.js'),
    },
    outdir: folder,
    splitting: true,
  });
  return Object.keys(metafile.inputs);
}
