import { readFileSync } from 'node:fs';
import { join } from 'node:path';
import { root } from './repository-files.ts';

export const readPage = (path: string): string => readFileSync(join(root, path), 'utf8');

/** The text from a heading up to the next one of any level. */
export function sectionOf(markdown: string, heading: string): string {
  const section = markdown.split(/^#+ /m).find((text) => text.startsWith(`${heading}\n`));
  if (section === undefined) throw new Error(`There is no section "${heading}".`);
  return section;
}

const codeBlock = /^( *)```(\w*)\n([^]*?)^\1```$|(?<=\n\n)(?: {4}.*\n)+/gm;

/** The code blocks that may contain commands: those for `sh`, and those without a language. */
export function commandBlocksOf(markdown: string): string[] {
  return [...markdown.matchAll(codeBlock)].flatMap(
    ([whole, indent = '    ', language = '', code = whole]) =>
      ['', 'sh'].includes(language) ? [code.replaceAll(new RegExp(`^${indent}`, 'gm'), '')] : [],
  );
}

/** The words of each simple command in blocks and inline code, without quoted arguments. */
export function commandsOf(markdown: string): string[][] {
  const inline = markdown.replaceAll(codeBlock, '').match(/`[^`\n]+`/g) ?? [];
  return [...commandBlocksOf(markdown), ...inline.map((code) => code.slice(1, -1))]
    .map((code) => code.replaceAll(/\\\n|"[^"\n]*"|'[^'\n]*'| #.*/g, ' '))
    .flatMap((code) => code.split(/[\n;&|>]/))
    .map((command) => command.trim().replace(/^(\$ |do |npx |\w+=\S+ |kubectl exec .* -- )+/, ''))
    .map((command) => command.split(/ +/));
}
