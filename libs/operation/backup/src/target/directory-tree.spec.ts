import { mkdtemp, readdir, rm } from 'node:fs/promises';
import { tmpdir } from 'node:os';
import { join } from 'node:path';
import { afterEach, beforeEach, expect, it } from '@jest/globals';
import { SeededRandom } from '@kiwi/kernel/testing';
import { isWithin } from '../format/listing.ts';
import { namePrefix } from '../format/names.ts';
import { DirectoryTarget } from './directory-target.ts';
import { namesIn } from './directory-tree.ts';
import type { Scan } from './directory-tree.ts';

let place: string;
let hasFeature: boolean;
let target: DirectoryTarget;
beforeEach(async () => {
  place = await mkdtemp(join(tmpdir(), 'kiwi-tree-'));
  hasFeature = false;
  target = new DirectoryTarget(place, undefined, () => hasFeature);
});
afterEach(() => rm(place, { recursive: true }));

const nameOf = (index: number) => `${namePrefix(index)}-1.gz`;

it('a directory stays as Kiwi 1.2 knows it until trees are allowed', async () => {
  const paths = [`log/${nameOf(123_456)}`, `data/${'9f'.repeat(32)}`];
  for (const path of paths) await target.write(path, Buffer.from(path));
  const files = async () => (await readdir(place, { recursive: true })).sort();
  expect(await target.reorganize('log')).toBe(false);
  expect(await files()).toEqual(['data', 'log', ...paths].sort());

  hasFeature = true;
  for (const folder of ['log', 'data']) await target.reorganize(folder);
  expect(await readdir(place)).toEqual(['data.d', 'log.d']);
  expect(await files()).toContain(`log.d/00000/000/012/${nameOf(123_456)}`);
  // A restore never writes, so it is not told of the feature.
  for (const path of paths) expect(String(await new DirectoryTarget(place).read(path))).toBe(path);
  for (const path of paths) await target.remove(path);
  expect(await files()).toEqual([]);
});

it('a file that is written again replaces the one in the flat folder', async () => {
  const path = `shard-1/log/${nameOf(1)}`;
  await target.write(path, Buffer.from('damaged'));
  hasFeature = true;
  await target.write(path, Buffer.from('good'));
  await target.reorganize('shard-1/log');
  expect(String(await target.read(path))).toBe('good');
});

it('pages have the files of both places in order', async () => {
  const random = new SeededRandom(1);
  const names: string[] = [];
  for (let index = 1; names.length < 40; index += random.pick([1, 1, 5000, 1e7, 1e10])) {
    hasFeature = random.chance(0.7);
    names.push(nameOf(index));
    await target.write(`log/${nameOf(index)}`, Buffer.alloc(0));
  }
  expect(await target.list('log')).toEqual(names);
  for (let round = 0; round < 40; round++) {
    const bound = () =>
      random.chance(0.3) ? undefined : random.pick(names).slice(0, 15 + random.below(6));
    const range = { after: bound(), before: bound(), limit: 1 + random.below(9) };
    const wanted = names.filter((name) => isWithin(name, range));
    const pages = [await target.page('log', range), await target.lastPage('log', range)];
    expect(pages.map((page) => page.map(({ name }) => name))).toEqual([
      wanted.slice(0, range.limit),
      wanted.slice(-range.limit),
    ]);
  }
});

it.each(['first', 'last'] as const)(
  'the %s page of a tree with a billion files reads four directories of it',
  async (end) => {
    const scanned: string[] = [];
    const scan: Scan = async (directory, visit) => {
      const [root, ...digits] = directory.split('/');
      if (root === 'log') return;
      scanned.push(directory);
      for (let i = 0; i < (digits.length === 0 ? 1 : 1000); i++) {
        if (digits.length === 3) visit(nameOf(Number(digits.join('')) * 10_000 + i), false);
        else visit(String(i).padStart(digits.length === 0 ? 5 : 3, '0'), true);
      }
    };
    const range = { after: namePrefix(5e9), before: namePrefix(6e9 - 1), limit: 100 };
    expect(await namesIn(scan, 'log', range, end)).toHaveLength(100);
    expect(scanned).toHaveLength(4);
  },
);
