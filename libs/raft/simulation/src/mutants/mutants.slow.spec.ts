import { afterAll, beforeAll, describe, expect, it } from '@jest/globals';
import { rmSync } from 'node:fs';
import { join } from 'node:path';
import { allMutants } from './all-mutants.ts';
import { buildFolder, buildMutant, mutatedFiles } from './build-mutant.ts';
import { huntBySeeds } from './hunt-by-seeds.ts';
import type { Mutant } from './mutant.ts';

/**
 * Starts at a seed from which few seeds are enough to find all of them. The whole hunt is `nx run
 * simulation:mutants`.
 */
const hunt = { first: 33, seedsMax: 40, events: 20_000, kills: 1 };

const folder = (mutant: Mutant): string => join(buildFolder(), mutant.name);

function named(name: string): Mutant {
  const mutant = allMutants.find((one) => one.name === name);
  if (mutant === undefined) throw new Error(`no mutant ${name}`);
  return mutant;
}

beforeAll(() => rmSync(buildFolder(), { recursive: true, force: true }));
afterAll(() => rmSync(buildFolder(), { recursive: true, force: true }));

describe('the simulation', () => {
  it.each([
    ['vote-told-before-durable', 'durable-before-send'],
    ['vote-forgotten-at-restart', 'vote-changed'],
    ['acknowledged-before-durable', 'durable-before-send'],
    ['read-without-asking-a-majority', 'read-linearizable'],
  ])('finds the mistake %s by the rule %s', async (name, rule) => {
    const mutant = named(name);
    const result = await huntBySeeds(buildMutant(mutant, folder(mutant)), hunt);
    expect(result.invariants).toEqual([rule]);
  });

  it('finds an index of 32 bits, but only with ages', async () => {
    const mutant = named('aged-index-has-32-bits');
    const module = buildMutant(mutant, folder(mutant));
    const { seedsNeeded } = await huntBySeeds(module, hunt);
    expect(seedsNeeded).toHaveLength(1);
    const young = { ...hunt, seedsMax: seedsNeeded[0] ?? 0, aged: false };
    expect((await huntBySeeds(module, young)).seedsNeeded).toEqual([]);
  });

  it('finds nothing in the same build without a bug', async () => {
    const sound = named('vote-not-written');
    const healthy: Mutant = { ...sound, name: 'healthy', replace: sound.find };
    const module = buildMutant(healthy, folder(healthy));
    const result = await huntBySeeds(module, { ...hunt, seedsMax: 4 });
    expect(result.seedsNeeded).toEqual([]);
  });
});

describe('each mutant', () => {
  it('has a unique name', () => {
    const names = new Set(allMutants.map(({ name }) => name));
    expect(names.size).toBe(allMutants.length);
  });

  it.each(allMutants)('$name matches the source in exactly one place', (mutant) => {
    expect(() => mutatedFiles(mutant)).not.toThrow();
  });

  it('that does not match is refused', () => {
    const edit = { file: 'election.ts', find: 'no such text', replace: '' };
    const shortfall: Mutant = { name: 'shortfall', origin: 'none', ...edit };
    expect(() => mutatedFiles(shortfall)).toThrow('0 times');
  });
});
