import { readdirSync, readFileSync, realpathSync } from 'node:fs';
import { basename, join } from 'node:path';
import ts from 'typescript';
import { root } from '../docs/repository-files.ts';

interface Manifest {
  readonly name: string;
  readonly exports: Record<string, string | { readonly types?: string }>;
}

type EntryPoint = readonly [specifier: string, declarations: string];

/** The names of the libraries that are packed. The reference has a page for each. */
export const packedLibraries = (): string[] =>
  readdirSync(join(root, 'docs/reference/api')).map((page) => basename(page, '.md'));

export interface Export {
  readonly specifier: string;
  readonly name: string;
  readonly symbol: ts.Symbol;
  readonly isTypeOnly: boolean;
}

/** Each export of the packages for other projects, and each public member of these. */
export function librarySurface(): string[] {
  return readExports().exported.flatMap(({ specifier, name, symbol }) => {
    const line = `export ${specifier} ${name}`;
    return [line, ...publicMembersOf(symbol).map((member) => `${line}.${member}`)];
  });
}

export function readExports(
  entryPoints: readonly EntryPoint[] = [
    ['kiwi', join(root, 'apps/kiwi-server/dist/embedded/index.d.ts')],
    ...packedLibraries().flatMap(entryPointsOf),
  ],
): { readonly exported: readonly Export[]; readonly checker: ts.TypeChecker } {
  const program = ts.createProgram(
    entryPoints.map(([, file]) => file),
    { module: ts.ModuleKind.NodeNext, noLib: true, types: [] },
  );
  const checker = program.getTypeChecker();
  const exported = entryPoints.flatMap(([specifier, file]) => {
    const source = program.getSourceFile(file);
    const module = source && checker.getSymbolAtLocation(source);
    if (module === undefined) throw new Error(`${file} is missing: run "npm run build" first`);
    return checker.getExportsOfModule(module).map((symbol) => ({
      specifier,
      name: symbol.name,
      symbol: originOf(symbol, checker),
      isTypeOnly: symbol.declarations?.some(ts.isTypeOnlyExportDeclaration) ?? false,
    }));
  });
  return { exported, checker };
}

export const originOf = (symbol: ts.Symbol, checker: ts.TypeChecker): ts.Symbol =>
  (symbol.flags & ts.SymbolFlags.Alias) === 0 ? symbol : checker.getAliasedSymbol(symbol);

function entryPointsOf(library: string): EntryPoint[] {
  const folder = realpathSync(join(root, 'node_modules/@kiwi', library));
  const manifest = JSON.parse(readFileSync(join(folder, 'package.json'), 'utf8')) as Manifest;
  return Object.entries(manifest.exports).flatMap(([path, target]): EntryPoint[] =>
    typeof target === 'string' || target.types === undefined
      ? []
      : [[`${manifest.name}${path.slice(1)}`, join(folder, target.types)]],
  );
}

function publicMembersOf({ members }: ts.Symbol): string[] {
  return [...(members ?? [])].flatMap(([key, member]) => {
    const declaration = member.declarations?.[0];
    const modifiers = declaration === undefined ? 0 : ts.getCombinedModifierFlags(declaration);
    const isPrivate = (modifiers & ts.ModifierFlags.Private) !== 0;
    return isPrivate || /^(__#|#|__constructor$)/.test(String(key)) ? [] : [String(key)];
  });
}
