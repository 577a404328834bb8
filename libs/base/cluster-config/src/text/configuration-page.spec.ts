import { readFile, writeFile } from 'node:fs/promises';
import { expect, it } from '@jest/globals';
import { redisReference, settingsReference } from './reference.ts';

const page = new URL('../../../../../docs/reference/configuration.md', import.meta.url);

it('docs/reference/configuration.md matches the schema (UPDATE_DOCS=1 writes it)', async () => {
  const text = await readFile(page, 'utf8');
  let current = text;
  for (const [part, content] of [
    ['settings', settingsReference()],
    ['redis', redisReference()],
  ]) {
    const generated = new RegExp(`(<!-- begin: ${part}.*-->\n\n)[^]*(\n\n<!-- end: ${part} -->)`);
    expect(text).toMatch(generated);
    current = current.replace(generated, (_, begin, end) => `${begin}${content}${end}`);
  }
  if (process.env['UPDATE_DOCS'] === '1') await writeFile(page, current);
  else expect(text).toBe(current);
});
