import { join } from 'node:path';
import { pathToFileURL } from 'node:url';
import ts from 'typescript';
import { mutatedSources, workspace } from '../mutant.ts';
import type { Mutant } from '../mutant.ts';
import type { Replacements } from './module-hooks.ts';

const compilerOptions = {
  module: ts.ModuleKind.ESNext,
  target: ts.ScriptTarget.ES2023,
  rewriteRelativeImportExtensions: true,
  verbatimModuleSyntax: true,
};

/** Compiles the files that a mutant changes. They take the place of their modules in `dist`. */
export function replacementsOf(mutant: Mutant): Replacements {
  const modules = [...mutatedSources(mutant)].map(([file, source]): [string, string] => {
    const built = file.replace('/src/', '/dist/').replace(/\.ts$/, '.js');
    const { outputText, diagnostics: [error] = [] } = ts.transpileModule(source, {
      compilerOptions,
      reportDiagnostics: true,
    });
    if (error !== undefined) {
      const text = ts.flattenDiagnosticMessageText(error.messageText, ' ');
      throw new Error(`${mutant.name}: ${file} does not compile: ${text}`);
    }
    return [pathToFileURL(join(workspace, built)).href, outputText];
  });
  return Object.fromEntries(modules);
}
