import { mkdtempSync, readdirSync, readFileSync, rmSync, statSync } from 'node:fs';
import { writeFileSync } from 'node:fs';
import { tmpdir } from 'node:os';
import { join } from 'node:path';
import { pathToFileURL } from 'node:url';
import { afterEach, beforeEach, expect, it } from '@jest/globals';
import { loadScript } from './load-script.ts';

let folder: string;
beforeEach(() => void (folder = mkdtempSync(join(tmpdir(), 'kiwi-script-'))));
afterEach(() => rmSync(folder, { recursive: true }));

const script = () => pathToFileURL(join(folder, 'kiwi.cjs'));
const write = (word: string) =>
  writeFileSync(script(), `(function (exports) { exports.word = () => '${word}'; })`);
const cacheFile = () => join(folder, 'cache', readdirSync(join(folder, 'cache')).join());

function run(): string {
  const { exports, storeCode } = loadScript<{ word(): string }>(script());
  const word = exports.word();
  storeCode();
  return word;
}

it('the first run writes the cache, and later runs keep it', () => {
  write('one');
  run();
  const { ino } = statSync(cacheFile());
  expect(run()).toBe('one');
  expect(statSync(cacheFile()).ino).toBe(ino);
});

it('a changed script of the same length does not run the cached code', () => {
  write('one');
  run();
  write('two');
  expect(run()).toBe('two');
});

it.each([
  ['changed', (bytes: string) => bytes.replace('one', 'two')],
  ['empty', () => ''],
])('a cache that is %s is replaced', (_, damage) => {
  write('one');
  run();
  const damaged = damage(readFileSync(cacheFile(), 'latin1'));
  writeFileSync(cacheFile(), damaged, 'latin1');
  expect(run()).toBe('one');
  expect(readFileSync(cacheFile(), 'latin1')).not.toBe(damaged);
});

it('a script runs where no cache can be written', () => {
  write('one');
  writeFileSync(join(folder, 'cache'), '');
  expect([run(), run()]).toEqual(['one', 'one']);
});

it('the caches of other releases and flags do not pile up', () => {
  write('one');
  run();
  for (let i = 0; i < 20; i++) writeFileSync(join(folder, 'cache', `other-${i}`), '');
  write('two');
  run();
  expect(readdirSync(join(folder, 'cache'))).toHaveLength(1);
});
