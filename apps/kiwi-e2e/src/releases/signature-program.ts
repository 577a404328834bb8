import ts from 'typescript';
import { originOf } from './library-surface.ts';
import type { Export, readExports } from './library-surface.ts';

const { Abstract, Private, Protected, Static } = ts.ModifierFlags;
const has = (node: ts.Declaration, flags: number) =>
  (ts.getCombinedModifierFlags(node) & flags) !== 0;
const namespaceOf = (specifier: string) => specifier.replace('@kiwi/', '').replaceAll(/\W/g, '_');
const pathOf = ({ specifier, name }: Export) => `${namespaceOf(specifier)}.${name}`;

/**
 * Writes a program that uses each exported function, class and type as it is declared now. It still
 * compiles when a later release adds members or optional parameters, but not when it changes one.
 */
export function signatureProgram({ exported, checker }: ReturnType<typeof readExports>): string {
  const paths = new Map(exported.map((one) => [one.symbol, pathOf(one)]));

  /** A program cannot name a type parameter or a type that is not exported, so `any` stands in. */
  function textOf(node: ts.Node | undefined): string {
    if (node === undefined || ts.isImportTypeNode(node) || ts.isTypeQueryNode(node)) return 'any';
    if (ts.isThisTypeNode(node) || ts.isMappedTypeNode(node)) return 'any';
    if (ts.isJSDoc(node)) return '';
    const parts = node.getChildren().map(textOf);
    if (ts.isTypeReferenceNode(node)) {
      const symbol = checker.getSymbolAtLocation(node.typeName);
      // The checker has no standard library, so global types have no declaration.
      if (symbol?.declarations?.some((one) => ts.isExternalModule(one.getSourceFile()))) {
        const path = paths.get(originOf(symbol, checker));
        if (path === undefined) return 'any';
        parts[0] = path;
      }
    }
    const text = parts.length === 0 ? node.getText() : parts.join(' ');
    return text.replaceAll(/ +(?=[,;:?<>)[\]])|(?<=[(<[]) +/g, '').trim();
  }

  const parametersOf = ({ parameters }: ts.SignatureDeclaration) =>
    `(${parameters.map(textOf).join(', ')})`;
  const signatureOf = (node: ts.SignatureDeclaration) =>
    `${parametersOf(node)} => ${textOf(node.type)}`;

  function usesOf(one: Export, node: ts.Declaration): string[] {
    const path = pathOf(one);
    if (ts.isFunctionDeclaration(node)) return [`${path} satisfies ${signatureOf(node)};`];
    if (ts.isVariableDeclaration(node)) return [`${path} satisfies ${textOf(node.type)};`];
    const isAlias = ts.isTypeAliasDeclaration(node);
    if (!isAlias && !ts.isClassDeclaration(node) && !ts.isInterfaceDeclaration(node)) return [];
    const type = path + (node.typeParameters ? `<${node.typeParameters.map(() => 'any')}>` : '');
    if (isAlias) return [`(it: ${textOf(node.type)}): ${type} => it;`];
    // Programs write options, so these may accept more, but must not demand more.
    if (path.endsWith('Options')) {
      const members = checker.getTypeAtLocation(node).getProperties();
      const fields = members.map(({ valueDeclaration }) => textOf(valueDeclaration));
      return [`(it: { ${fields.join(' ')} }): ${type} => it;`];
    }
    return [...node.members].flatMap((member) => {
      if (has(member, Private | Protected)) return [];
      if (one.isTypeOnly && (ts.isConstructorDeclaration(member) || has(member, Static))) return [];
      if (ts.isConstructorDeclaration(member) && !has(node, Abstract)) {
        return [`${path} satisfies new ${parametersOf(member)} => unknown;`];
      }
      if (!member.name || !ts.isIdentifier(member.name) || ts.isSetAccessor(member)) return [];
      const owner = has(member, Static) ? path : `(it: ${type}) => it`;
      const isMethod = ts.isMethodDeclaration(member) || ts.isMethodSignature(member);
      const { type: declared, questionToken } = member as ts.PropertySignature;
      const wanted = isMethod ? signatureOf(member) : textOf(declared);
      return [`${owner}.${member.name.text}${questionToken ? '!' : ''} satisfies ${wanted};`];
    });
  }

  const lines = new Set([
    ...exported.map(
      ({ specifier }) => `import * as ${namespaceOf(specifier)} from '${specifier}';`,
    ),
    ...exported.flatMap((one) =>
      (one.symbol.declarations ?? []).flatMap((node) => usesOf(one, node)),
    ),
  ]);
  return `${[...lines].join('\n')}\n`;
}
