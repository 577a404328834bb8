import { beforeAll, describe, expect, it } from '@jest/globals';
import { build, machines } from './testing/run-command.ts';

beforeAll(build);

describe('whole machines', () => {
  it('refuse no write while something that ranks lower could be freed', async () => {
    const output = await machines('--workloads=memory-pressure', '--first=1', '--seeds=8');
    expect(output).toMatch(/^seeds=8 operations=\d+ violations=0$/m);
    expect(output).toContain('eviction for');
  });

  it('switch over to a second site, and survive the loss of a site', async () => {
    const output = await machines('--workloads=sites', '--first=1', '--seeds=6');
    expect(output).toMatch(/^seeds=6 operations=\d+ violations=0$/m);
    expect(output).toContain('a switchover is complete');
  });

  it('keep what their volumes hold, if the operator does what the doctor says', async () => {
    const output = await machines('--workloads=volumes', '--first=1', '--seeds=10');
    expect(output).toMatch(/^seeds=10 operations=\d+ violations=0$/m);
    expect(output).toContain('the doctor finds quorum_lost');
  });

  it('give the same trace for the same seed, also after another seed in the process', async () => {
    // Seed 7 begins at an age.
    const output = await machines('--seed=391,7,391,7', '--trace');
    const [trace = ''] = output.split(/^ +times +seeds/m);
    // A seed may have further runs after its first, each with a plan of its own.
    const runs = trace.split(/^(?= +0\.0000 plan )/m).map((run) => run.trimEnd());
    const [first = '', other = ''] = runs;
    const linesOf = (some: string[]) => some.flatMap((run) => run.split('\n'));
    const half = runs.length / 2;
    expect(first).toContain('leader_changed');
    expect(linesOf(runs.slice(half))).toEqual(linesOf(runs.slice(0, half)));
    expect(other).not.toBe(first);
  });
});
