import { expect, it } from '@jest/globals';
import { SeededRandom } from '@kiwi/kernel/testing';
import type { BackupTarget } from '../backup-target.ts';
import { pagesBackwards, readableOf } from './listing.ts';
import { logPath, namePrefix } from './names.ts';
import { PagedLog, piecesBetween } from './stored-log.ts';

/** A target that can only list whole folders, which the pages then emulate. */
function targetWith(names: readonly string[]) {
  const sorted = names.toSorted();
  const target = { lists: 0, list: async () => (target.lists++, sorted) };
  return target as typeof target & BackupTarget;
}

it('the pages from the end have every file once, whatever the guess and the gaps are', async () => {
  const random = new SeededRandom(1);
  for (let round = 0; round < 300; round++) {
    const names = ['2024-notes', 'notes'].filter(() => random.chance(0.3));
    for (let i = random.below(60), index = 0; i > 0; i--) {
      index += random.pick([0, 0, 1, 1, 1, 7, 1000, 2 ** 40]);
      names.push(`${namePrefix(index)}-${i}`);
    }
    const near = random.pick([0, 20, 2 ** 45]);
    const to = random.pick([Infinity, 0, 15, 2 ** 41]);
    const found: string[] = [];
    const range = { near, to, limit: 1 + random.below(8) };
    for await (const page of pagesBackwards(targetWith(names), 'log', range)) {
      found.unshift(...page.map(({ name }) => name));
    }
    const before = to === Infinity ? ':' : namePrefix(to + 1);
    expect(found).toEqual(names.filter((name) => name < before).sort());
  }
});

it('tells which files exist, with few requests for neighbours', async () => {
  const names = Array.from({ length: 5000 }, (_, i) => namePrefix(2 * i));
  const target = targetWith(names);
  const wanted = [...names.slice(100, 250), namePrefix(9000)];
  const missing = [namePrefix(201), namePrefix(5001), namePrefix(20_000)];
  expect(await readableOf(target, 'data', [...missing, ...wanted])).toEqual(new Set(wanted));
  expect(target.lists).toBe(5);
});

it('a part of the log has each piece with one of its entries, also across pages', async () => {
  const piece = (firstIndex: number, lastIndex: number) => ({
    firstIndex,
    lastIndex,
    term: 1,
    timeMs: 1,
  });
  // Two leaders have copied everything.
  const pieces = Array.from({ length: 3000 }, (_, i) => [
    piece(i + 1, i + 1),
    piece(i + 1, i + 20),
  ]).flat();
  const log = new PagedLog(targetWith(pieces.map((one) => logPath(one).slice(4))), 3000);
  for (const [from, to] of [
    [2990, Infinity],
    [700, 1900],
    [1, 1],
    [0, Infinity],
  ] as const) {
    expect(await piecesBetween(log, from, to)).toEqual(
      pieces.filter(({ firstIndex, lastIndex }) => firstIndex <= to && lastIndex >= from),
    );
  }
});
