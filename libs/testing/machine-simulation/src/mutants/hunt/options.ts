import { parseArgs } from 'node:util';
import { wholeNumber } from '@kiwi/simulation';
import { allMutants } from '../all-mutants.ts';
import type { Mutant } from '../mutant.ts';
import type { Setup } from './seed-thread.ts';

export interface HuntOptions {
  readonly mutants: readonly Mutant[];
  /** The mutants that are left out, because no seed is known to find them. */
  readonly unproven: readonly Mutant[];
  readonly workers: number;
  readonly only: Setup['only'];
  seedsFor(mutant: Mutant): Iterable<number>;
}

export function parseHuntOptions(argv: readonly string[], processors: number): HuntOptions {
  const { values } = parseArgs({
    args: argv.filter((argument) => argument !== '--'),
    options: {
      only: { type: 'string', default: '' },
      seeds: { type: 'string', default: '500' },
      first: { type: 'string', default: '1' },
      fresh: { type: 'boolean', default: false },
      workers: { type: 'string', default: String(processors) },
      faults: { type: 'string' },
      workloads: { type: 'string' },
    },
  });
  const parts = values.only.split(',');
  const unknown = parts.find((part) => !allMutants.some(({ name }) => name.includes(part)));
  if (unknown !== undefined) throw new RangeError(`No mutant has "${unknown}" in its name.`);
  const workers = wholeNumber('workers', values.workers);
  if (workers === 0) throw new RangeError('--workers must be at least 1');
  const first = wholeNumber('first', values.first);
  const seeds = Array.from({ length: wholeNumber('seeds', values.seeds) }, (_, i) => first + i);
  const namesIn = (list?: string) => list?.split(',').filter((name) => name !== '');
  const wanted = allMutants.filter(({ name }) => parts.some((part) => name.includes(part)));
  const isSearch = values.only !== '' || values.fresh;
  const unproven = isSearch ? [] : wanted.filter(({ seed }) => seed === undefined);
  return {
    mutants: wanted.filter((mutant) => !unproven.includes(mutant)),
    unproven,
    workers,
    only: { faults: namesIn(values.faults), workloads: namesIn(values.workloads) },
    seedsFor: ({ seed }) =>
      seed === undefined || values.fresh ? seeds : new Set([seed, ...seeds]),
  };
}
