import { spawn } from 'node:child_process';
import { copyFileSync, mkdtempSync, readFileSync, rmSync } from 'node:fs';
import { tmpdir } from 'node:os';
import { dirname, join } from 'node:path';
import { fileURLToPath } from 'node:url';
import { build } from 'esbuild';
import { freePorts } from '../../../tools/cluster/free-ports.mjs';
import {
  copyConsole,
  entryPoints,
  inlineVersions,
  otherProjects,
} from '../../../tools/package/bundle.mjs';

const server = fileURLToPath(new URL('../../kiwi-server/dist/', import.meta.url));

/** Packages find their own files as if they were not bundled. */
const keepFolders = {
  name: 'keep-folders',
  setup(bundler) {
    bundler.onLoad({ filter: /[/\\]node_modules[/\\].*\.c?js$/ }, ({ path }) => ({
      contents: readFileSync(path, 'utf8').replace(/\b__dirname\b/g, JSON.stringify(dirname(path))),
    }));
  },
};

const separateCli = {
  name: 'separate-cli',
  setup(bundler) {
    bundler.onResolve({ filter: /^\.\/cli\.js$/ }, () => ({ path: './cli.cjs', external: true }));
  },
};

/**
 * Puts the compiled server and all packages into one script, and starts it once, so that V8's
 * compiled code is stored next to it. Such a server starts with half the work. Returns the path of
 * the program.
 */
export async function buildServerScript(folder) {
  rmSync(folder, { recursive: true, force: true });
  copyConsole(folder);
  const common = { outdir: folder, bundle: true, platform: 'node', target: 'node20' };
  await build({
    ...common,
    entryPoints,
    format: 'esm',
    splitting: true,
    external: otherProjects,
    plugins: [inlineVersions, separateCli],
  });
  await build({
    ...common,
    entryPoints: { server: join(server, 'cli.js') },
    outExtension: { '.js': '.cjs' },
    format: 'cjs',
    // Finds its WebAssembly file with `resolve`.
    external: ['wasmoon-lua5.1'],
    define: { 'import.meta.url': 'scriptUrl' },
    banner: {
      js: `(function (exports, require, module, __filename, __dirname) {
        const scriptUrl = require('node:url').pathToFileURL(__filename).href;`,
    },
    footer: { js: '})' },
    minifyWhitespace: true,
    lineLimit: 200,
    legalComments: 'none',
    plugins: [inlineVersions, keepFolders],
    logLevel: 'error',
  });
  copyFileSync(new URL('load.cjs', import.meta.url), join(folder, 'cli.cjs'));
  const program = join(folder, 'kiwi.js');
  await startOnce(program, 1);
  await startOnce(program, 2);
  return program;
}

/** Starts a node and stops it when it serves. */
async function startOnce(program, shards) {
  const data = mkdtempSync(join(tmpdir(), 'kiwi-e2e-'));
  const [port] = await freePorts(1, shards);
  const flags = [
    `--port=${port}`,
    `--shards=${shards}`,
    '--binding=127.0.0.1',
    `--cluster-data-dir=${data}`,
  ];
  const node = spawn(process.execPath, [program, '--cluster-enabled=false', ...flags], {
    env: { ...process.env, NODE_OPTIONS: '' },
    stdio: ['ignore', 'pipe', 'inherit'],
    timeout: 60_000,
  });
  let output = '';
  node.stdout.on('data', (chunk) => {
    output += chunk;
    if (!node.killed && output.split('leader_changed').length > shards) node.kill('SIGTERM');
  });
  const code = await new Promise((resolve) => node.once('exit', resolve));
  rmSync(data, { recursive: true, force: true });
  if (code !== 0) throw new Error(`The server did not start:\n${output}`);
}
