import { readFileSync } from 'node:fs';
import { createRequire } from 'node:module';
import { join } from 'node:path';
import { pathToFileURL } from 'node:url';
import { build, context } from 'esbuild';
import type { BuildContext, BuildOptions, Plugin } from 'esbuild';
import { allMutants } from '../all-mutants.ts';
import { editsOf, mutatedSources, workspace } from '../mutant.ts';
import type { Mutant } from '../mutant.ts';

/** Some modules look for files beside themselves. */
const ownUrl = 'import.meta.url';
const read = (file: string): string => readFileSync(join(workspace, file), 'utf8');
const manifest = JSON.parse(read('package.json')) as { dependencies: object };

const options = {
  entryPoints: ['libs/testing/machine-simulation/src/mutants/hunt/trial.ts'],
  absWorkingDir: workspace,
  conditions: ['@kiwi/source'],
  external: [...Object.keys(manifest.dependencies).filter(canBeRequired), 'typescript'],
  bundle: true,
  write: false,
  format: 'cjs',
  platform: 'node',
  target: 'node20',
  logLevel: 'silent',
} satisfies BuildOptions;

/**
 * Puts the sources of Kiwi and of the simulator into one script, with the edits of a mutant. A
 * thread evaluates that many times faster than it loads the modules, and it keeps the packages of
 * other projects from one script to the next.
 */
export class Bundler {
  #mutated: ReadonlyMap<string, string> = new Map();
  #context: BuildContext<{ write: false }> | null = null;

  /** Returns the script in CommonJS. Call it for one mutant at a time. */
  async bundle(mutant: Mutant | null): Promise<string> {
    this.#mutated = mutant === null ? new Map() : mutatedSources(mutant);
    this.#context ??= await context({ ...options, plugins: [this.#editing(await editedFiles())] });
    const { outputFiles } = await this.#context.rebuild();
    return outputFiles.map(({ text }) => text).join('');
  }

  async close(): Promise<void> {
    await this.#context?.dispose();
  }

  /** It takes only these files, because each one costs a round trip to the process of esbuild. */
  #editing(files: readonly string[]): Plugin {
    const byPath = new Map(files.map((file) => [join(workspace, file), file]));
    return {
      name: 'mutant',
      setup: (bundler) =>
        bundler.onLoad({ filter: new RegExp(`(${files.join('|')})$`) }, ({ path }) => {
          const file = byPath.get(path) as string;
          const source = this.#mutated.get(file) ?? read(file);
          const contents = source.replaceAll(ownUrl, JSON.stringify(pathToFileURL(path)));
          return { contents, loader: 'ts' };
        }),
    };
  }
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

/** The files that may differ in a script from their sources. */
async function editedFiles(): Promise<string[]> {
  const { metafile } = await build({ ...options, metafile: true });
  const located = Object.keys(metafile.inputs).filter((file) => read(file).includes(ownUrl));
  return [...new Set([...located, ...allMutants.flatMap(editsOf).map(({ file }) => file)])];
}
