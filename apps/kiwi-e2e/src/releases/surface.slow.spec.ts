import { beforeAll, expect, it } from '@jest/globals';
import { recordOf, releases } from './release-list.ts';
import { presentSurface, readSurface } from './surface.ts';

let present: ReadonlySet<string>;
beforeAll(async () => {
  present = await presentSurface();
}, 120_000);

it.each(releases)('everything that release $number offered is still there', ({ number }) => {
  const recorded = readSurface(recordOf(number));
  expect(recorded).toContain('command get');
  expect(recorded.filter((line) => !present.has(line))).toEqual([]);
});
