import { readFileSync } from 'node:fs';
import { createRequire } from 'node:module';
import { join } from 'node:path';
import { pathToFileURL } from 'node:url';
import { build } from 'esbuild';
import type { Plugin } from 'esbuild';
import { editsOf, mutatedSources, workspace } from '../mutant.ts';
import type { Mutant } from '../mutant.ts';

const manifest = JSON.parse(readFileSync(join(workspace, 'package.json'), 'utf8')) as {
  dependencies: object;
};

/** The part of a script that comes from one file. */
interface Section {
  readonly file: string;
  readonly code: string;
}

const filesOf = (mutant: Mutant): string[] => editsOf(mutant).map(({ file }) => file);

/**
 * Puts the sources of Kiwi and of the simulator into one script, with the edits of a mutant. A
 * thread evaluates that many times faster than it loads the modules, and it keeps the packages of
 * other projects from one script to the next.
 *
 * A build takes longer than a scenario. So mutants of different files share one, and each takes
 * only the sections of its own files from it.
 */
export class Bundler {
  readonly #original = bundle([]);
  readonly #groups: { readonly mutants: Mutant[]; sections?: Promise<Section[]> }[] = [];

  constructor(mutants: readonly Mutant[]) {
    for (const mutant of mutants) {
      const overlaps = (other: Mutant) => filesOf(other).some((it) => filesOf(mutant).includes(it));
      const group = this.#groups.find((it) => !it.mutants.some(overlaps));
      if (group === undefined) this.#groups.push({ mutants: [mutant] });
      else group.mutants.push(mutant);
    }
  }

  /** Returns the script in CommonJS. */
  async script(mutant: Mutant | null): Promise<string> {
    const sections = await (mutant === null ? this.#original : this.#sectionsWith(mutant));
    return sections.map(({ code }) => code).join('');
  }

  async #sectionsWith(mutant: Mutant): Promise<Section[]> {
    const group = this.#groups.find((it) => it.mutants.includes(mutant)) ?? { mutants: [mutant] };
    const original = await this.#original;
    const shared = await (group.sections ??= bundle(group.mutants));
    const edited = new Set(group.mutants.flatMap(filesOf));
    const fits = ({ file, code }: Section, i: number) =>
      file === original[i]?.file && (edited.has(file) || code === original[i].code);
    // An edit that adds a name or an import can change the sections of other files.
    if (shared.length !== original.length || !shared.every(fits)) return bundle([mutant]);
    const own = filesOf(mutant);
    return original.map((it, i) => (own.includes(it.file) ? (shared[i] as Section) : it));
  }
}

async function bundle(mutants: readonly Mutant[]): Promise<Section[]> {
  const { outputFiles } = await build({
    entryPoints: ['libs/testing/machine-simulation/src/mutants/hunt/trial.ts'],
    absWorkingDir: workspace,
    conditions: ['@kiwi/source'],
    external: [...Object.keys(manifest.dependencies).filter(canBeRequired), 'typescript'],
    define: { 'import.meta.url': '__ownUrl' },
    plugins: [editing(new Map(mutants.flatMap((mutant) => [...mutatedSources(mutant)])))],
    // A function stays, although a mutant has removed its only call.
    treeShaking: false,
    bundle: true,
    write: false,
    format: 'cjs',
    platform: 'node',
    target: 'node20',
    logLevel: 'silent',
  });
  return (outputFiles[0]?.text ?? '').split(/^(?=\/\/ \S+\.[cm]?[jt]s$)/m).map((code) => {
    const file = /^\/\/ (.*)/.exec(code)?.[1] ?? '';
    // Some modules look for files beside themselves.
    const url = JSON.stringify(pathToFileURL(join(workspace, file)));
    return { file, code: code.replaceAll('__ownUrl', url) };
  });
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
