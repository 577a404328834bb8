import { parseArgs } from 'node:util';
import { firstSeedOf, wholeNumber } from '@kiwi/simulation';
import type { SeedOptions } from '../run/run-seed.ts';

export interface SoakOptions {
  readonly seeds: readonly number[];
  readonly workers: number;
  readonly isTracing: boolean;
  readonly only: Pick<SeedOptions, 'faults' | 'workloads'>;
}

/** Parses the command line. Without `--first`, each day has its own seeds. */
export function parseOptions(
  argv: readonly string[],
  today: Date,
  processors: number,
): SoakOptions {
  const { values } = parseArgs({
    // `nx run machine-simulation:soak -- --seeds=9` may pass the separator on.
    args: argv.filter((argument) => argument !== '--'),
    options: {
      seeds: { type: 'string', default: '100' },
      first: { type: 'string', default: String(firstSeedOf(today)) },
      seed: { type: 'string' },
      workers: { type: 'string', default: String(processors) },
      trace: { type: 'boolean', default: false },
      faults: { type: 'string' },
      workloads: { type: 'string' },
    },
  });
  const first = wholeNumber('first', values.first);
  const seeds =
    values.seed?.split(',').map((text) => wholeNumber('seed', text)) ??
    Array.from({ length: wholeNumber('seeds', values.seeds) }, (_, i) => first + i);
  const workers = wholeNumber('workers', values.workers);
  if (workers === 0) throw new RangeError('--workers must be at least 1');
  if (values.trace && values.seed === undefined) throw new RangeError('--trace needs --seed');
  const only = { faults: namesIn(values.faults), workloads: namesIn(values.workloads) };
  return { seeds, workers, isTracing: values.trace, only };
}

function namesIn(list: string | undefined): string[] | undefined {
  return list?.split(',').filter((name) => name !== '');
}
