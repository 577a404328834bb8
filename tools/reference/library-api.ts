import { join } from 'node:path';
import ts from 'typescript';
import { publishedLibraries } from '../package/libraries.ts';
import { folderOf, manifestOf } from '../package/workspace.ts';
import { code, section } from './markdown.ts';

interface EntryPoint {
  library: string;
  specifier: string;
  /** The path of its declarations. */
  types: string;
}

/** Every export of each library, as its type declarations and their comments state it. */
export function libraryApis() {
  const entries = publishedLibraries.flatMap(entryPointsOf);
  const program = ts.createProgram(
    entries.map(({ types }) => types),
    { module: ts.ModuleKind.NodeNext, noLib: true, types: [] },
  );
  return Object.fromEntries(
    publishedLibraries.map((library) => [
      `api/${library}.md`,
      entries
        .filter((entry) => entry.library === library)
        .map((entry) => entrySection(program, entry))
        .join('\n\n'),
    ]),
  );
}

function entryPointsOf(library: string): EntryPoint[] {
  return Object.entries(manifestOf(library).exports).flatMap(([path, target]) => {
    if (typeof target === 'string' || target.types === undefined) return [];
    const specifier = `@kiwi/${library}${path.slice(1)}`;
    return { library, specifier, types: join(folderOf(library), target.types) };
  });
}

function entrySection(program: ts.Program, { specifier, types }: EntryPoint) {
  const file = program.getSourceFile(types);
  if (file === undefined) throw new Error(`${types} is missing. Run "npm run build".`);
  const checker = program.getTypeChecker();
  const entry = checker.getSymbolAtLocation(file);
  if (entry === undefined) throw new Error(`${types} is no module.`);
  const exported = checker
    .getExportsOfModule(entry)
    .sort((a, b) => a.name.localeCompare(b.name, 'en'));
  return section(code(specifier), ...exported.map((symbol) => exportSection(checker, symbol)));
}

function exportSection(checker: ts.TypeChecker, symbol: ts.Symbol) {
  const target = symbol.flags & ts.SymbolFlags.Alias ? checker.getAliasedSymbol(symbol) : symbol;
  if (target.declarations === undefined) throw new Error(`${symbol.name} has no declaration.`);
  const alias = target.name === symbol.name ? [] : [`Another name for ${code(target.name)}.`];
  const text = target.declarations.map(declarationText).join('\n');
  return [`### ${code(symbol.name)}`, ...alias, `\`\`\`\`ts\n${text}\n\`\`\`\``].join('\n\n');
}

/** The declaration with its comment, without what only the compiler needs. */
function declarationText(declaration: ts.Declaration) {
  const node = ts.isVariableDeclaration(declaration) ? declaration.parent.parent : declaration;
  const comment = node.getChildren().findLast(ts.isJSDoc)?.getText();
  const text = node
    .getText()
    .replace(/^export /, '')
    .replaceAll(/^\s*#private;\n/gm, '')
    .replaceAll(/^(?: *\/\*\*(?:(?!\*\/)[^])*\*\/\n)? *private (?:readonly )?\w+;\n/gm, '')
    .replaceAll(/import\(["'][^"']+["']\)\./g, '');
  return comment === undefined ? text : `${comment}\n${text}`;
}
