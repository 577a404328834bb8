import { availableParallelism, getPriority } from 'node:os';
import { beforeAll, describe, expect, it } from '@jest/globals';
import { build, mutants } from './testing/run-command.ts';

beforeAll(build);

describe('whole machines', () => {
  it('break a promise when a mistake is put into the shipped code', async () => {
    const only = ['--only=cache-survives-expiry', '--workloads=caching', '--faults='];
    const output = await mutants(...only, '--seeds=5');
    expect(output).toMatch(/^cache-survives-expiry: seed \d.*\nmutants=1 survivors=0$/m);
  });

  it('pass the scenario of every mutant, and fail it with the mutant', async () => {
    // The other specs need a core too. At a low priority, this takes only what they leave.
    const workers = Math.ceil(availableParallelism() / (getPriority() > 0 ? 1 : 2));
    const output = await mutants(`--workers=${workers}`);
    expect(output).toMatch(/^upload-page-forgotten: no alarm: .*checkpoint_stale_pages/m);
    expect(output).toMatch(/^upload-page-lost-unnoticed: checkpoints load: /m);
  });
});
