import { readFileSync } from 'node:fs';
import { dirname, join } from 'node:path';
import { fileURLToPath } from 'node:url';
import ts from 'typescript';
import { publishedLibraries } from '../package/libraries.ts';
import { code, section } from './markdown.ts';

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

function entryPointsOf(library) {
  const manifest = fileURLToPath(import.meta.resolve(`@kiwi/${library}/package.json`));
  return Object.entries(JSON.parse(readFileSync(manifest, 'utf8')).exports)
    .filter(([, target]) => target.types !== undefined)
    .map(([path, { types }]) => ({
      library,
      specifier: `@kiwi/${library}${path.slice(1)}`,
      types: join(dirname(manifest), types),
    }));
}

function entrySection(program, { specifier, types }) {
  const file = program.getSourceFile(types);
  if (file === undefined) throw new Error(`${types} is missing. Run "npm run build".`);
  const checker = program.getTypeChecker();
  const exported = checker
    .getExportsOfModule(checker.getSymbolAtLocation(file))
    .sort((a, b) => a.name.localeCompare(b.name, 'en'));
  return section(code(specifier), ...exported.map((symbol) => exportSection(checker, symbol)));
}

function exportSection(checker, symbol) {
  const target = symbol.flags & ts.SymbolFlags.Alias ? checker.getAliasedSymbol(symbol) : symbol;
  if (target.declarations === undefined) throw new Error(`${symbol.name} has no declaration.`);
  const alias = target.name === symbol.name ? [] : [`Another name for ${code(target.name)}.`];
  const text = target.declarations.map(declarationText).join('\n');
  return [`### ${code(symbol.name)}`, ...alias, `\`\`\`\`ts\n${text}\n\`\`\`\``].join('\n\n');
}

/** The declaration with its comment, without what only the compiler needs. */
function declarationText(declaration) {
  const node = ts.isVariableDeclaration(declaration) ? declaration.parent.parent : declaration;
  const comment = node.jsDoc?.at(-1)?.getText();
  const text = node
    .getText()
    .replace(/^export /, '')
    .replaceAll(/^\s*#private;\n/gm, '')
    .replaceAll(/^(?: *\/\*\*(?:(?!\*\/)[^])*\*\/\n)? *private (?:readonly )?\w+;\n/gm, '')
    .replaceAll(/import\(["'][^"']+["']\)\./g, '');
  return comment === undefined ? text : `${comment}\n${text}`;
}
