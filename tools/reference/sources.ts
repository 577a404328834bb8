import { readdirSync, readFileSync } from 'node:fs';
import { join } from 'node:path';
import ts from 'typescript';
import { root } from '../package/workspace.ts';

const notInTheServer = /^(node_modules|dist|out-tsc|testing|examples|kiwi-e2e)$|\.spec\.ts$/;

function* filesIn(folder: string): Generator<string> {
  for (const entry of readdirSync(folder, { withFileTypes: true })) {
    if (notInTheServer.test(entry.name)) continue;
    const path = join(folder, entry.name);
    if (entry.isDirectory()) yield* filesIn(path);
    else if (path.endsWith('.ts')) yield path;
  }
}

export const sources = ['apps', 'libs']
  .flatMap((folder) => [...filesIn(join(root, folder))])
  .map((path) => ({ path, text: readFileSync(path, 'utf8') }));

/**
 * Passes every syntax node of the server's source to `read`, and collects what it returns. Only the
 * files that match `hint` are parsed.
 */
export function collect<T>(hint: RegExp, read: (node: ts.Node) => T | null) {
  const found: T[] = [];
  const visit = (node: ts.Node) => {
    const item = read(node);
    if (item !== null) found.push(item);
    ts.forEachChild(node, visit);
  };
  for (const { path, text } of sources.filter((source) => hint.test(source.text))) {
    visit(ts.createSourceFile(path, text, ts.ScriptTarget.Latest, true));
  }
  return found;
}

/** The properties of an object literal whose values are string literals. Empty for other nodes. */
export function stringsOf(node: ts.Node): Record<string, string> {
  if (!ts.isObjectLiteralExpression(node)) return {};
  return Object.fromEntries(
    node.properties
      .filter(ts.isPropertyAssignment)
      .flatMap(({ name, initializer }) =>
        ts.isStringLiteralLike(initializer) ? [[name.getText(), initializer.text]] : [],
      ),
  );
}
