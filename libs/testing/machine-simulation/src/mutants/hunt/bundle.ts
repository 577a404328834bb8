import { readFileSync } from 'node:fs';
import { createRequire } from 'node:module';
import { join } from 'node:path';
import { pathToFileURL } from 'node:url';
import { build } from 'esbuild';
import type { Plugin } from 'esbuild';
import { workspace } from '../mutant.ts';

const manifest = JSON.parse(readFileSync(join(workspace, 'package.json'), 'utf8')) as {
  dependencies: object;
};

/**
 * Puts the sources of Kiwi and of the simulator into one script in CommonJS. A thread evaluates
 * that many times faster than it loads the modules, and it keeps the packages of other projects
 * from one script to the next.
 *
 * @param edited texts that replace those of some files
 */
export async function bundle(edited: ReadonlyMap<string, string>): Promise<string> {
  const { outputFiles } = await build({
    entryPoints: ['libs/testing/machine-simulation/src/mutants/hunt/trial.ts'],
    absWorkingDir: workspace,
    conditions: ['@kiwi/source'],
    external: [...Object.keys(manifest.dependencies).filter(canBeRequired), 'typescript'],
    define: { 'import.meta.url': '__ownUrl' },
    plugins: [editing(edited)],
    bundle: true,
    write: false,
    format: 'cjs',
    platform: 'node',
    target: 'node26',
    logLevel: 'silent',
  });
  const sections = (outputFiles[0]?.text ?? '').split(/^(?=\/\/ \S+\.[cm]?[jt]s$)/m).map((code) => {
    const file = /^\/\/ (.*)/.exec(code)?.[1] ?? '';
    // Some modules look for files beside themselves.
    const url = JSON.stringify(pathToFileURL(join(workspace, file)));
    return code.replaceAll('__ownUrl', url);
  });
  return sections.join('');
}

/** It takes only these files, because each one costs a round trip to the process of esbuild. */
function editing(sources: ReadonlyMap<string, string>): Plugin {
  return {
    name: 'mutants',
    setup(bundler) {
      for (const [file, contents] of sources) {
        bundler.onLoad({ filter: new RegExp(`${file}$`) }, () => ({ contents, loader: 'ts' }));
      }
    },
  };
}

/** A package that can only be imported has to be part of the script. */
function canBeRequired(name: string): boolean {
  try {
    createRequire(import.meta.url).resolve(name);
    return true;
  } catch {
    return false;
  }
}
