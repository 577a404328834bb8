import { readFileSync } from 'node:fs';
import { dirname, join } from 'node:path';
import type { Program } from './program-folder.ts';

export interface Example extends Program {
  /** Texts that the output must contain. */
  readonly prints: readonly string[];
}

interface Block {
  readonly kind: string;
  readonly line: number;
  readonly text: string;
}

const blockPattern = /^(?:```(ts|js)|<!-- (before|after|prints|continues))\s(.*?)(?:^```|-->)$/gms;
const statedOutput = /(?<=^ *console\.log\(.*\); \/\/ => ).*/gm;
const statedValue = /^(?! *console\.log)( *const (\w+) = )?(.+); \/\/ => (.+?)(?: \([^()]*\))?$/gm;

/** Turns the code of a page into programs. docs/contributing/readme-examples.md has its marks. */
export function examplesOf(path: string, name: string): Example[] {
  return groupsOf(blocksOf(readFileSync(path, 'utf8'))).map((blocks, i) => {
    // Each line keeps its number, so that an error points into the page.
    const lines: string[] = [];
    for (const { line, text } of blocks.filter(({ kind }) => kind !== 'prints')) {
      text.split('\n').forEach((code, offset) => (lines[line + offset] = code));
    }
    const code = lines
      .join('\n')
      .replaceAll(statedValue, (_, declaration, variable, expression, value) =>
        declaration === undefined
          ? `assert.deepEqual(${expression}, ${value});`
          : `${declaration}${expression}; assert.deepEqual(${variable}, ${value});`,
      )
      .replaceAll(/(?<= from ')\.[^']+/g, (file) => join(dirname(path), file));
    return {
      file: `${name}-${i + 1}.${blocks.some(({ kind }) => kind === 'js') ? 'js' : 'ts'}`,
      code: `import assert from 'node:assert/strict';${code}`,
      prints: blocks.flatMap(({ kind, text }) =>
        kind === 'prints' ? text.trim().split('\n') : (text.match(statedOutput) ?? []),
      ),
    };
  });
}

function blocksOf(page: string): Block[] {
  return [...page.matchAll(blockPattern)].map(({ 1: language, 2: mark, 3: text = '', index }) => ({
    kind: language ?? mark ?? '',
    line: page.slice(0, index).split('\n').length,
    text,
  }));
}

function groupsOf(blocks: readonly Block[]): Block[][] {
  const groups: Block[][] = [];
  let group: Block[] | undefined;
  for (const block of blocks) {
    if (block.kind === 'continues') {
      group = groups[Number(block.text) - 1];
      continue;
    }
    const isShown = block.kind === 'ts' || block.kind === 'js';
    const isWhole = isShown && block.text.startsWith('import ') && group?.at(-1)?.kind !== 'before';
    if (group === undefined || block.kind === 'before' || isWhole) groups.push((group = []));
    group.push(block);
  }
  return groups;
}
