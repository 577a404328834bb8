import { spawnSync } from 'node:child_process';
import { cpSync, mkdirSync, mkdtempSync, rmSync, symlinkSync, writeFileSync } from 'node:fs';
import { tmpdir } from 'node:os';
import { dirname, join } from 'node:path';
import { fileURLToPath } from 'node:url';
import { afterEach, beforeEach, describe, expect, it } from '@jest/globals';

const root = fileURLToPath(new URL('../..', import.meta.url));
let folder: string;

beforeEach(() => {
  folder = mkdtempSync(join(tmpdir(), 'kiwi-lint-'));
});
afterEach(() => rmSync(folder, { recursive: true }));

function write(file: string, text: string): void {
  mkdirSync(dirname(join(folder, file)), { recursive: true });
  writeFileSync(join(folder, file), `${text}\n`);
}

const run = (script: string, ...args: string[]) =>
  spawnSync(process.execPath, [join(root, script), ...args], { cwd: folder, encoding: 'utf8' });

describe('oxlint', () => {
  const apply = 'libs/data/commands/src';
  const node = 'libs/redis/coordinator/src';
  const simulator = 'libs/testing/machine-simulation/src/faults';
  const other = 'libs/operation/cli/src';
  const cases: [folder: string, code: string, rule: string | null][] = [
    [apply, 'Date.now();', 'no-restricted-properties'],
    [apply, 'queueMicrotask(Object);', 'no-restricted-globals'],
    [apply, "import 'node:fs/promises';", 'no-restricted-imports'],
    [apply, "export { deflateSync } from 'node:zlib';", 'no-restricted-imports'],
    [apply, "export { crc32 } from 'node:zlib';", null],
    [apply, "import 'node:buffer';", null],
    [`${apply}/testing`, 'Date.now();', null],
    [node, 'Math.random();', 'no-restricted-properties'],
    [node, 'process.exit();', 'no-restricted-globals'],
    [node, "import 'node:fs/promises';", 'no-restricted-imports'],
    [node, "export { randomInt } from 'node:crypto';", 'no-restricted-imports'],
    [node, "export { hash } from 'node:crypto';", null],
    [simulator, 'setTimeout(Object);', 'no-restricted-globals'],
    [other, 'setTimeout(Object, Date.now());', null],
    [other, 'export default 1;', 'no-restricted-exports'],
    [other, 'export type A = any;', 'no-explicit-any'],
    [other, 'export const f = (_a: number) => 1;', 'no-unused-vars'],
    [other, 'debugger;', 'no-debugger'],
    [other, 'Promise.resolve();', 'no-floating-promises'],
    [other, "it.only('a');", 'no-skipped-tests'],
    [other, 'Object({ a: 1, ...{ b: 2 } });', 'no-spread-object-literal'],
    [other, 'Object([1, ...[2]]);', 'no-spread-array-literal'],
    [`${other}/testing`, 'Object([1, ...[2]]);', null],
    [other, 'export const [a, b] = [1, 2];', 'one-variable-per-statement'],
    [other, 'export const [a, b] = [...process.argv];', null],
    [other, `// ${'a'.repeat(98)}`, 'comment-width'],
    [other, `/**\n * ${'a'.repeat(98)}\n */`, 'comment-width'],
    [other, `// ${'a'.repeat(97)}`, null],
    [other, `Object(\`\n// ${'a'.repeat(98)}\`);`, null],
  ];

  it('applies each kind of rule where it belongs', () => {
    for (const path of ['oxlint.config.ts', 'tools/lint']) {
      cpSync(join(root, path), join(folder, path), { recursive: true });
    }
    symlinkSync(join(root, 'node_modules'), join(folder, 'node_modules'));
    write('package.json', '{ "type": "module" }');
    for (const [i, [place, code]] of cases.entries()) write(`${place}/${i}.ts`, code);

    const { stdout } = run('node_modules/oxlint/bin/oxlint', '--type-aware', '-f', 'json', 'libs');
    const { diagnostics } = JSON.parse(stdout) as {
      diagnostics: { filename: string; code: string }[];
    };
    const found = cases.map(([place, code], i) => {
      const own = diagnostics.filter(({ filename }) => filename === `${place}/${i}.ts`);
      return [place, code, own.map((one) => /\((.*)\)/.exec(one.code)?.[1]).join() || null];
    });
    expect(found).toEqual(cases);
  });
});

describe('the check of imports', () => {
  function check(files: Record<string, string>) {
    const layers = { a: 'pure', b: 'pure', c: 'engine', d: 'unknown' };
    for (const [name, layer] of Object.entries(layers)) {
      const manifest = { name: `@kiwi/${name}`, nx: { tags: [`layer:${layer}`] } };
      write(`libs/x/${name}/package.json`, JSON.stringify(manifest));
    }
    for (const [file, text] of Object.entries(files)) write(`libs/x/${file}`, text);
    const { status, stdout } = run('tools/check/cycles.ts', 'libs');
    return { status, stdout };
  }

  it('allows the same and lower layers, and code in a string', () => {
    const files = {
      'c/src/one.ts': "import '@kiwi/a';",
      'a/src/one.ts': "import '@kiwi/b';\nrun(`import '@kiwi/c'; import('@kiwi/c');`);",
    };
    expect(check(files)).toEqual({ status: 0, stdout: '' });
  });

  it('names each import that breaks the layers', () => {
    const { status, stdout } = check({
      'a/src/1.ts': "import type {\n  A,\n} from '@kiwi/c/testing';",
      'a/src/2.spec.ts': "await import('@kiwi/c');",
      'a/src/3.ts': "export * from '../../b/src/index.ts';",
      'a/src/4.ts': "import '@kiwi/a';",
      'a/src/5.ts': "import '@kiwi/d';",
    });
    expect(status).toBe(1);
    expect(stdout.trim().split('\n').sort()).toEqual([
      expect.stringMatching(/1.ts .* The layer pure may not import the layer engine/),
      expect.stringMatching(/2.spec.ts .* The layer pure may not import the layer engine/),
      expect.stringMatching(/3.ts .* must stay within its project/),
      expect.stringMatching(/4.ts .* imports its own files by a relative path/),
      expect.stringMatching(/5.ts .* need a tag/),
    ]);
  });

  it.each([
    ['projects', { 'a/src/1.ts': "import '@kiwi/b';", 'b/src/1.spec.ts': "import '@kiwi/a';" }],
    ['folders', { 'a/src/p/1.ts': "import '../q/1.ts';", 'a/src/q/2.ts': "import '../p/2.ts';" }],
  ])('finds %s that import each other', (_, files) => {
    expect(check(files)).toEqual({
      status: 1,
      stdout: expect.stringContaining('These import each other'),
    });
  });
});
