import { readFile, writeFile } from 'node:fs/promises';
import { expect, it } from '@jest/globals';
import { sizingTables } from './sizing-tables.ts';

const docs = new URL('../../../../docs/', import.meta.url);
const pageOf = (table: string) =>
  new URL(table === 'consumers' ? 'reference/memory.md' : 'operating/sizing.md', docs);

/** The formatter aligns the columns of a narrow table. */
const unaligned = (text: string) => text.replace(/ +\|/g, ' |').replace(/-{4,}/g, '---');

it('the tables about memory have the figures of the source (UPDATE_DOCS=1 writes them)', async () => {
  for (const [name, [head = [], ...rows]] of Object.entries(sizingTables())) {
    const text = await readFile(pageOf(name), 'utf8');
    const lines = [head, head.map(() => '---'), ...rows].map((row) => `| ${row.join(' | ')} |`);
    const generated = new RegExp(`(<!-- begin: ${name}.*-->)[^]*(<!-- end: ${name} -->)`);
    expect(text).toMatch(generated);
    const current = text.replace(generated, `$1\n\n${lines.join('\n')}\n\n$2`);
    if (process.env['UPDATE_DOCS'] === '1') await writeFile(pageOf(name), current);
    else expect(unaligned(text)).toBe(unaligned(current));
  }
});
