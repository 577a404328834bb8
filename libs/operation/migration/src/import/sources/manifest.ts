import { existsSync } from 'node:fs';
import { readFile } from 'node:fs/promises';
import { dirname, join } from 'node:path';
import { operationError } from '@kiwi/kernel';

/** The files of an append-only file, in the order of their commands. A manifest names several. */
export async function partsOf(name: string): Promise<readonly string[]> {
  if (!name.endsWith('.manifest')) return [name];
  const parts = (await readFile(name, 'utf8'))
    .split('\n')
    .flatMap((line, i) => {
      if (line.trim() === '' || line.startsWith('#')) return [];
      const { file = '', seq = '', type = '' } = fieldsOf(line);
      if (!/^[^/]+$/.test(file) || !/^\d+$/.test(seq) || !/^[bhi]$/.test(type)) {
        throw operationError(`${name}: line ${i + 1} names no file of an append-only file`);
      }
      // A rewrite has replaced the files of the history.
      return type === 'h' ? [] : { file, order: type === 'b' ? 0 : Number(seq) };
    })
    .sort((a, b) => a.order - b.order)
    .map(({ file }) => join(dirname(name), file));
  if (parts.length === 0) throw operationError(`${name}: the manifest names no file`);
  const missing = parts.find((part) => !existsSync(part));
  if (missing === undefined) return parts;
  throw operationError(
    `${missing} is missing, although the manifest names it. Copy the directory again while Redis ` +
      'does not rewrite it, or import the running server.',
  );
}

/** A line consists of names and values, in any order. */
function fieldsOf(line: string): Partial<Record<string, string>> {
  const pairs = [...line.matchAll(/(\S+) +(?:"((?:[^"\\]|\\.)*)"|(\S+))/g)];
  return Object.fromEntries(
    pairs.map(([, name = '', quoted, plain]) => [name, quoted?.replace(/\\(.)/g, '$1') ?? plain]),
  );
}
