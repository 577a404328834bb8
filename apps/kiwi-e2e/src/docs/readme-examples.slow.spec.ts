import { mkdtempSync, readFileSync, rmSync, writeFileSync } from 'node:fs';
import { tmpdir } from 'node:os';
import { basename, dirname, join } from 'node:path';
import { afterAll, beforeAll, expect, it } from '@jest/globals';
import { needs } from '@kiwi/test-needs';
import { examplesOf } from './page-examples.ts';
import { ProgramFolder } from './program-folder.ts';
import { repositoryFiles, root } from './repository-files.ts';

const pages = repositoryFiles().filter((file) => basename(file) === 'README.md');
const examples = pages.flatMap((page) =>
  examplesOf(join(root, page), basename(dirname(join('kiwi', page)))),
);
const folder = new ProgramFolder();
let errors: string;
beforeAll(async () => {
  errors = await folder.compile(examples);
});
afterAll(() => folder.remove());

it('the examples of all READMEs type-check', () => {
  expect(examples.length).toBeGreaterThan(30);
  expect(errors).toBe('');
});

for (const example of examples) {
  const test = /OracleServer|Recording/.test(example.code) ? needs(it, 'redis-server-7.2') : it;
  test(`${example.file} gives the results that its README states, and ends`, async () => {
    // The example of a recording makes its own, in the temporary folder.
    const { code, output } = await folder.run(example, { TEST_RECORD: 'yes' });
    expect(code === 0 ? '' : `Status ${code}: ${output}`).toBe('');
    for (const text of example.prints) expect(output).toContain(text);
  });
}

it('no README has code in a form that this spec would miss', () => {
  const missed = /\n```(typescript|javascript|[cm]js)\n|\n +```[jt]s\n|\n\n {4}(import|const) /;
  expect(pages.filter((page) => missed.test(readFileSync(join(root, page), 'utf8')))).toEqual([]);
});

it('the check notices a wrong type at its line, and a wrong result', async () => {
  const page = join(mkdtempSync(join(tmpdir(), 'kiwi-page-')), 'README.md');
  writeFileSync(page, "# Page\n\n```ts\nMath.abs('1');\n1 + 1; // => 3 (wrong)\n```\n");
  const wrong = examplesOf(page, 'page');
  rmSync(dirname(page), { recursive: true });
  expect(await folder.compile(wrong)).toMatch(/^page-1\.ts\(4,/);
  expect(await Promise.all(wrong.map((example) => folder.run(example)))).toEqual([
    { code: 1, output: expect.stringContaining('2 !== 3') },
  ]);
});
