// Puts the compiled program and all packages that it uses into one script, for which V8 can keep a
// code cache. `main.ts` of kiwi-server loads it.
import { readFileSync } from 'node:fs';
import { dirname, join, relative } from 'node:path';
import { build } from 'esbuild';
import type { Plugin } from 'esbuild';
import { commonOptions, copyConsole, otherProjects, server, threads } from './bundle.ts';
import { replaceFile } from './replace-file.ts';
import { packagePattern } from './third-party-licenses.ts';
import { root } from './workspace.ts';

/** Packages with native code that other packages bring along, and who brings them. */
const importers: Record<string, string> = {
  'classic-level': 'level',
  'msgpackr-extract': 'msgpackr',
};

/**
 * The script evaluates to a function. `packageFolder` follows a chain of dependencies. It begins at
 * each main file, because Yarn has no `node_modules`, and not every package exports its manifest.
 */
const opening = `(function (exports, require, module, __filename, __dirname) {
"use strict";
const scriptUrl = require('node:url').pathToFileURL(__filename).href;
const packageFolder = (...names) => names.reduce((from, name) => {
  const { existsSync, readFileSync } = require('node:fs');
  const { dirname } = require('node:path');
  const isOwn = (file) => existsSync(file) && JSON.parse(readFileSync(file, 'utf8')).name === name;
  let folder = require('node:module').createRequire(from + '/package.json').resolve(name);
  do folder = dirname(folder);
  while (!isOwn(folder + '/package.json') && folder !== dirname(folder));
  return folder;
}, __dirname);`;

/** Packages find their protos and native code where they are installed. */
const keepFolders: Plugin = {
  name: 'keep-folders',
  setup(bundler) {
    bundler.onLoad({ filter: /[/\\]node_modules[/\\].*\.c?js$/ }, ({ path }) => {
      const [folder = '', name = ''] = packagePattern.exec(path) ?? [];
      const own = name.replace('\\', '/');
      const importer = importers[own];
      if (!otherProjects.includes(importer ?? own)) return undefined;
      const chain = importer === undefined ? [own] : [importer, own];
      const within = JSON.stringify(dirname(path).slice(folder.length));
      const found = `(packageFolder(...${JSON.stringify(chain)}) + ${within})`;
      return { contents: readFileSync(path, 'utf8').replace(/\b__dirname\b/g, found) };
    });
  },
};

/**
 * The bundler assigns the constants of a lazily imported module in a function. V8 then takes them
 * for variables, which makes commands a sixth slower. So Kiwi's own modules all run at the start.
 */
const importAtOnce: Plugin = {
  name: 'import-at-once',
  setup(bundler) {
    bundler.onLoad({ filter: /[/\\](?:apps|libs)[/\\].*\.js$/ }, ({ path }) => {
      if (packagePattern.test(relative(root, path))) return undefined;
      const imports: string[] = [];
      const code = readFileSync(path, 'utf8').replace(/\bimport\(('[^']+')\)/g, (_, module) => {
        const name = `imported${imports.length}`;
        imports.push(`import * as ${name} from ${module};`);
        return `Promise.resolve(${name})`;
      });
      // The bundler includes a package that is loaded on demand only if it sees a plain `require`.
      const required = code.replace(/createRequire\(import\.meta\.url\)(?=\('[^.])/g, 'require');
      return { contents: [required, ...imports].join('\n') };
    });
  },
};

/**
 * Writes the script into `folder`, with the threads and the console that it looks for beside it.
 * Returns the files that it bundles.
 */
export async function buildScript(folder: string) {
  copyConsole(folder);
  const ofThreads = await build({
    ...commonOptions,
    entryPoints: threads,
    outdir: folder,
    write: false,
  });
  for (const { path, contents } of ofThreads.outputFiles) replaceFile(path, contents);
  const { metafile, outputFiles } = await build({
    ...commonOptions,
    entryPoints: [join(server, 'cli.js')],
    format: 'cjs',
    // It finds its native code in packages that only it may load.
    external: ['koffi'],
    define: { 'import.meta.url': 'scriptUrl' },
    // A script from a code cache cannot use `import()`.
    supported: { 'dynamic-import': false },
    banner: { js: opening },
    footer: { js: '})' },
    legalComments: 'none',
    plugins: [...commonOptions.plugins, keepFolders, importAtOnce],
    write: false,
  });
  // ASCII loads faster, and needs half the memory. The bundler has escaped all but the comments.
  const script = outputFiles.map((file) => file.text).join('');
  const text = script.replace(/^ *(?:\/?\*|\/\/).*/gm, (comment) =>
    comment.replace(/\P{ASCII}/gu, '?'),
  );
  replaceFile(join(folder, 'kiwi.cjs'), text);
  return Object.keys({ ...ofThreads.metafile.inputs, ...metafile.inputs });
}
