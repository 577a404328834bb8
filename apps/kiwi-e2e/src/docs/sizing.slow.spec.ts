import { readFile, writeFile } from 'node:fs/promises';
import { expect, it } from '@jest/globals';
import { sizingTables } from './sizing-tables.ts';

const page = new URL('../../../../docs/operating/sizing.md', import.meta.url);

/** The formatter aligns the columns of a narrow table. */
const unaligned = (text: string) => text.replace(/ +\|/g, ' |').replace(/-{4,}/g, '---');

it('docs/operating/sizing.md has the figures of the source (UPDATE_DOCS=1 writes them)', async () => {
  const text = await readFile(page, 'utf8');
  let current = text;
  for (const [name, [head = [], ...rows]] of Object.entries(sizingTables())) {
    const lines = [head, head.map(() => '---'), ...rows].map((row) => `| ${row.join(' | ')} |`);
    const generated = new RegExp(`(<!-- begin: ${name}.*-->)[^]*(<!-- end: ${name} -->)`);
    expect(text).toMatch(generated);
    current = current.replace(generated, `$1\n\n${lines.join('\n')}\n\n$2`);
  }
  if (process.env['UPDATE_DOCS'] === '1') await writeFile(page, current);
  else expect(unaligned(text)).toBe(unaligned(current));
}, 60_000);
