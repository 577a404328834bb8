import { expect, it } from '@jest/globals';
import { previousRelease } from '@kiwi/rpc';
import { recordOf } from './release-list.ts';
import { presentSurface, readSurface } from './surface.ts';
import { UpgradeSteps } from './upgrade-steps.ts';

it('everything that the previous release offered is still there, or has an upgrade step', async () => {
  const present = await presentSurface();
  const recorded = readSurface(recordOf(previousRelease));
  const steps = new UpgradeSteps();
  expect(recorded).toContain('command get');
  expect(recorded.filter((line) => !present.has(line) && !steps.cover(line))).toEqual([]);
});
