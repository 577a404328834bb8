import { parseArgs } from 'node:util';
import { wholeNumber } from '../harness/command-line.ts';

export interface OracleOptions {
  /** Minimum number of cases, including all hand-written ones. */
  readonly cases: number;
  /** The seed of the first random case. Each following case uses the next number. */
  readonly seed: number;
  /** Run only the random case of `seed`, on every target. */
  readonly single: boolean;
}

/**
 * Parses the command line. Without a seed, a random one is used. Throws a RangeError for anything
 * but whole numbers.
 */
export function parseOracleOptions(argv: readonly string[]): OracleOptions {
  const { values } = parseArgs({
    // `nx run kiwi-e2e:oracle -- --cases=9` may pass on the separator.
    args: argv.filter((argument) => argument !== '--'),
    options: {
      cases: { type: 'string', default: '10000' },
      seed: { type: 'string', default: String(Math.floor(Math.random() * 1_000_000_000)) },
      single: { type: 'boolean', default: false },
    },
  });
  return {
    cases: wholeNumber('cases', values.cases),
    seed: wholeNumber('seed', values.seed),
    single: values.single,
  };
}
