import { expect, it } from '@jest/globals';
import { inSoak } from '@kiwi/test-needs';
import { violationOf } from './run-scenario.ts';
import { unreliableTarget } from './cases/backup-targets.ts';

const seeds = Array.from({ length: inSoak(60, 4) }, (_, i) => i + 1);

it.each(seeds)(
  'a backup on a store that lists or keeps files badly restores, or fails openly (seed %i)',
  async (seed) => {
    expect(await violationOf(unreliableTarget(seed))).toBeNull();
  },
);
