import { expect, it } from '@jest/globals';
import { inSoak } from '@kiwi/test-needs';
import { parseCrashOptions } from './crash-options.ts';
import { CrashTest } from './crash-test.ts';

/** The third round has a standalone node. */
const rounds = inSoak(10, 3);

it('rounds of crashes lose no acknowledged write, and leave all nodes with the same data', async () => {
  const options = parseCrashOptions([
    `--rounds=${rounds}`,
    `--seed=${process.env['TEST_SEED'] ?? 1}`,
  ]);
  const story = [`seed=${options.seed}`];
  const test = new CrashTest(options, (line) => story.push(line));
  const totals = await test.run();
  // A failure must include the faults in its text, because their timing differs in each run.
  const good = { rounds, lost: 0, divergent: 0, broken: null, story };
  expect({ ...totals, story }).toEqual(good);
  expect(test.checkpointsSaved).toBeGreaterThan(0);
}, 600_000);
