import { cpSync, mkdirSync, readFileSync, readdirSync, rmSync, writeFileSync } from 'node:fs';
import { join } from 'node:path';
import { fileURLToPath } from 'node:url';
import ts from 'typescript';
import { editedFiles } from './edit.ts';
import type { Mutant } from './mutant.ts';

/** The same path works from `src` and from `dist`. */
const raftCore = fileURLToPath(new URL('../../../raft-core/', import.meta.url));
/** Inside the workspace, so that the builds find their packages. */
const builds = fileURLToPath(new URL('../../dist/mutants-built/', import.meta.url));

/** Creates a folder for mutant builds. The caller removes it. */
export function buildFolder(): string {
  return join(builds, String(process.pid));
}

/**
 * Copies the source of raft-core to a folder, applies the mutant's edits, and compiles it there
 * without type checks.
 *
 * @returns the URL of the module that exports the mutated `RaftCore`
 * @throws Error if an edit does not match exactly one place in the source
 */
export function buildMutant(mutant: Mutant, folder: string): URL {
  rmSync(folder, { recursive: true, force: true });
  mkdirSync(folder, { recursive: true });
  cpSync(join(raftCore, 'src'), join(folder, 'src'), { recursive: true });
  writeFileSync(join(folder, 'package.json'), '{ "type": "module" }\n');
  for (const [file, text] of mutatedFiles(mutant)) {
    writeFileSync(join(folder, 'src/core', file), text);
  }
  if (mutant.spec === undefined) compile(folder);
  return new URL(`file://${join(folder, 'js/core/raft-core.js')}`);
}

/**
 * The files of the core that the mutant changes, with its edits applied.
 *
 * @throws Error if an edit does not match exactly one place in the source
 */
export function mutatedFiles(mutant: Mutant): ReadonlyMap<string, string> {
  const { name, also = [] } = mutant;
  return editedFiles(join(raftCore, 'src/core'), { name, edits: [mutant, ...also] });
}

function compile(folder: string): void {
  const source = join(folder, 'src');
  for (const name of readdirSync(source, { recursive: true, encoding: 'utf8' })) {
    if (!name.endsWith('.ts') || name.endsWith('.spec.ts')) continue;
    const { outputText } = ts.transpileModule(readFileSync(join(source, name), 'utf8'), {
      compilerOptions: {
        module: ts.ModuleKind.ESNext,
        target: ts.ScriptTarget.ES2023,
        rewriteRelativeImportExtensions: true,
        verbatimModuleSyntax: true,
      },
    });
    const path = join(folder, 'js', name.replace(/\.ts$/, '.js'));
    mkdirSync(join(path, '..'), { recursive: true });
    writeFileSync(path, outputText);
  }
}
