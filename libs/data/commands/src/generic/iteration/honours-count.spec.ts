import { describe, expect, it } from '@jest/globals';
import { revision } from '@kiwi/keyspace';
import * as fc from 'fast-check';
import { dataCommands } from '../../data-commands.ts';
import { CommandRunner } from '../../testing/run.ts';

const types = [
  { scan: 'SSCAN', add: (name: string) => ['SADD', 'k', name], remove: 'SREM', step: 1 },
  { scan: 'HSCAN', add: (name: string) => ['HSET', 'k', name, 'v'], remove: 'HDEL', step: 2 },
  { scan: 'ZSCAN', add: (name: string) => ['ZADD', 'k', '1', name], remove: 'ZREM', step: 2 },
];

/** Redis does not pack elements of this length. */
const longName = (i: number) => String(i).padStart(80, 'x');
const namesUpTo = (size: number, nameOf = longName) =>
  Array.from({ length: size }, (_, i) => nameOf(i));

describe.each(types)('$scan', ({ scan, add, remove, step }) => {
  function filled(names: readonly string[]): CommandRunner {
    const runner = new CommandRunner(dataCommands);
    for (const name of names) runner.run(...add(name));
    return runner;
  }

  function pagesOf(runner: CommandRunner, count: number, between = (): unknown => null) {
    const pages: { next: string; names: string[] }[] = [];
    for (let cursor = '0'; pages.length === 0 || cursor !== '0'; between()) {
      const [next, items] = runner.run(scan, 'k', cursor, 'COUNT', `${count}`) as [
        string,
        string[],
      ];
      pages.push({ next, names: items.filter((_, i) => i % step === 0).sort() });
      cursor = next;
    }
    return pages;
  }

  const sizesOf = (runner: CommandRunner) => pagesOf(runner, 50).map(({ names }) => names.length);

  it('honours COUNT unless Redis would pack the collection', () => {
    expect(sizesOf(filled(namesUpTo(72)))).toEqual([50, 22]);
    expect(sizesOf(filled(namesUpTo(100)))).toEqual([50, 50]);
    expect(sizesOf(filled(namesUpTo(128, (i) => `m${i}`)))).toEqual([128]);
    const sizes = scan === 'HSCAN' ? [129] : [50, 50, 29];
    expect(sizesOf(filled(namesUpTo(129, (i) => `m${i}`)))).toEqual(sizes);
  });

  it('returns up to 512 elements whole at the first revision', () => {
    const runner = filled(namesUpTo(512));
    runner.keyspace.revision = revision.first;
    expect(sizesOf(runner)).toEqual([512]);
  });

  it('has the same pages and cursors however the collection came about', () => {
    const shrunk = filled(namesUpTo(3000));
    shrunk.run(remove, 'k', ...namesUpTo(3000).slice(700));
    expect(pagesOf(shrunk, 2)).toEqual(pagesOf(filled(namesUpTo(700)), 2));
  });

  it('returns each lasting element once while the collection grows or shrinks', async () => {
    const sizes = fc.integer({ min: 0, max: 900 });
    await fc.assert(
      fc.property(sizes, sizes, fc.integer({ min: 10, max: 60 }), (before, after, count) => {
        const lasting = namesUpTo(100);
        const runner = filled([...lasting, ...namesUpTo(before, String)]);
        let size = before;
        const pages = pagesOf(runner, count, () => {
          for (let i = 0; i < 100 && size !== after; i++) {
            runner.run(...(size < after ? add(`${size++}`) : [remove, 'k', `${--size}`]));
          }
        });
        const found = pages.flatMap(({ names }) => names).filter((name) => name.length === 80);
        expect(found.sort()).toEqual(lasting.sort());
      }),
      { numRuns: 10 },
    );
  });
});
