import { readdirSync, readFileSync, writeFileSync } from 'node:fs';
import { basename, join } from 'node:path';
import { examplesOf } from '../docs/page-examples.ts';
import type { Program } from '../docs/program-folder.ts';
import { root } from '../docs/repository-files.ts';

/** As text, the programs are safe from formatters and from an editor that renames a symbol. */
const fileName = 'programs.txt';

/** The names of the libraries that are packed. The reference has a page for each. */
const packedLibraries = (): string[] =>
  readdirSync(join(root, 'docs/reference/api')).map((page) => basename(page, '.md'));

/** The examples of the packages for other projects. */
function presentPrograms(): Program[] {
  return [
    ...examplesOf(join(root, 'README.md'), 'kiwi'),
    ...packedLibraries().flatMap((name) =>
      examplesOf(join(root, 'node_modules/@kiwi', name, 'README.md'), name),
    ),
  ];
}

export function recordPrograms(record: string): void {
  const text = presentPrograms()
    .map(({ file, code }) => `==== ${file}\n${code}\n`)
    .join('');
  writeFileSync(join(record, fileName), text.replaceAll(/\n{3,}/g, '\n\n'));
}

export function readPrograms(record: string): Program[] {
  const [, ...parts] = readFileSync(join(record, fileName), 'utf8').split(/^==== /m);
  return parts.map((part) => {
    const [file, ...lines] = part.split('\n');
    return { file: `${basename(record)}-${file}`, code: lines.join('\n') };
  });
}
