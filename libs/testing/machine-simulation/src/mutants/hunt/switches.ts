import { readFileSync } from 'node:fs';
import { join } from 'node:path';
import type { Edit } from '@kiwi/simulation';
import ts from 'typescript';
import { editsOf, mutatedSources, workspace } from '../mutant.ts';
import type { Mutant } from '../mutant.ts';

/** Sources that behave as the mutant whose name `__mutant()` returns, and else as the real code. */
export interface Switched {
  readonly sources: ReadonlyMap<string, string>;
  /** Only a mutant whose edits all lie within functions has a switch. */
  readonly mutants: ReadonlySet<Mutant>;
}

interface Insertion {
  readonly file: string;
  readonly at: number;
  readonly text: string;
}

const textOf = (file: string): string => readFileSync(join(workspace, file), 'utf8');

/** Gives each function that a mutant edits a second body. */
export function withSwitches(candidates: readonly Mutant[]): Switched {
  const mutants = new Set<Mutant>();
  const insertions = candidates.flatMap((mutant) => {
    // It refuses a quote that does not match exactly one place.
    mutatedSources(mutant);
    const bodies = editsOf(mutant).map(bodyAround);
    if (!bodies.every((body) => body !== undefined)) return [];
    mutants.add(mutant);
    return bodies.flatMap((body) => switchAt(body, mutant));
  });
  const sources = new Map<string, string>();
  for (const { file, at, text } of insertions.sort((a, b) => b.at - a.at)) {
    const source = sources.get(file) ?? textOf(file);
    sources.set(file, source.slice(0, at) + text + source.slice(at));
  }
  return { sources, mutants };
}

/** The body of the innermost function that contains the whole quote. */
function bodyAround({ file, find }: Edit): ts.Node | undefined {
  const source = ts.createSourceFile(file, textOf(file), ts.ScriptTarget.Latest, true);
  const start = source.text.indexOf(find);
  const search = (node: ts.Node): ts.Node | undefined => {
    if (start < node.getStart() || node.end < start + find.length) return undefined;
    const { parent } = node;
    const isBody = ts.isFunctionLike(parent) && 'body' in parent && parent.body === node;
    return node.forEachChild(search) ?? (isBody ? node : undefined);
  };
  return source.forEachChild(search);
}

function switchAt(body: ts.Node, mutant: Mutant): Insertion[] {
  const file = body.getSourceFile().fileName;
  const edited = editsOf(mutant)
    .filter((edit) => edit.file === file)
    .reduce((text, { find, replace }) => text.replace(find, () => replace), body.getText());
  const isOn = `__mutant() === ${JSON.stringify(mutant.name)}`;
  const at = body.getStart();
  if (!ts.isBlock(body)) return [{ file, at, text: `${isOn} ? (${edited}) : ` }];
  return [
    { file, at, text: `{ if (${isOn}) ${edited} else ` },
    { file, at: body.end, text: '}' },
  ];
}
