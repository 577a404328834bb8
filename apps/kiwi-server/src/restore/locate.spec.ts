import { expect, it } from '@jest/globals';
import type { Entry } from '@kiwi/raft-core';
import { locate, textOf } from './locate.ts';
import type { RestoreSource } from './restore-source.ts';
import { restorePointOf } from './restore-point.ts';

/** Each entry is from the millisecond of its index. */
const piece = (firstIndex: number, lastIndex: number) => ({
  ...{ firstIndex, lastIndex, term: 1, timeMs: lastIndex },
});
const checkpoint = (index: number) => ({ index, term: 1, timeMs: index });

/** The node dropped the entries 21 to 30 before they were copied. */
const checkpoints = [checkpoint(10), checkpoint(38)];
const gap = { checkpoints, log: [piece(11, 20), piece(31, 40)] };

function sourceOf(catalog: RestoreSource['catalog']): RestoreSource {
  return {
    catalog,
    plan: (isEarlyEnough: (found: (typeof checkpoints)[0]) => boolean) => {
      const found = catalog.checkpoints.findLast(isEarlyEnough);
      if (found === undefined) return null;
      const next = found.index + 1;
      return {
        checkpoint: found,
        log: catalog.log.filter(
          ({ firstIndex, lastIndex }) => firstIndex <= next && lastIndex >= next,
        ),
      };
    },
  } as RestoreSource;
}

it.each([
  ['before a gap', 15, 10],
  ['at the last moment before a gap', 20, 10],
  ['after a gap, from the checkpoint on', 38, 38],
])('a moment %s can be restored', async (_, timeMs, index) => {
  const route = await locate(sourceOf(gap), { type: 'time', timeMs });
  expect(route.checkpoint.index).toBe(index);
});

it.each([
  ['in a gap', 25, gap],
  ['between a gap and the next checkpoint', 35, gap],
  ['in a gap that ends with a checkpoint', 35, { ...gap, log: [piece(11, 20)] }],
])('a moment %s is refused, with the last one that can be restored', async (_, timeMs, catalog) => {
  await expect(locate(sourceOf(catalog), { type: 'time', timeMs })).rejects.toThrow(
    `the entries from 21 on are missing. You can restore everything before them by --at "${textOf(20)}".`,
  );
});

it('--to with a number includes this entry, and refuses one that the backup lacks', async () => {
  const routeTo = (to: string) => locate(sourceOf(gap), restorePointOf({ to }));
  const { checkpoint, cut } = await routeTo('15');
  const entries = [14, 15, 16].map((index) => ({ index }) as Entry);
  expect([checkpoint, ...cut(entries)].map(({ index }) => index)).toEqual([10, 14, 15]);
  await expect(routeTo('25')).rejects.toThrow('the entries from 21 on are missing');
  await expect(routeTo('41')).rejects.toThrow('The backup ends before entry 41.');
});

it('--to with a time includes the whole second', () => {
  expect(restorePointOf({ to: '1970-01-01T00:00:05Z' })).toEqual({ type: 'time', timeMs: 5999 });
});
