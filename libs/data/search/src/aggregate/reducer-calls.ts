import { CommandError } from '@kiwi/commands';
import { QueryArguments, unsupported } from '../queries/query-arguments.ts';
import { quoted } from '../text/quoted.ts';
import { propertyOf } from './pipeline-steps.ts';
import type { ReducerCall } from './pipeline-steps.ts';
import {
  counting,
  deviation,
  distinct,
  extreme,
  firstValue,
  quantile,
  sample,
  summing,
} from './reducers.ts';
import type { Reducer } from './reducers.ts';

/** `cell` reads the next argument as a property. */
type Reader = (cell: () => number, args: QueryArguments) => Reducer;

const readers = new Map<string, Reader>([
  ['COUNT', () => counting],
  ['COUNT_DISTINCT', (cell) => distinct(cell(), false)],
  ['COUNT_DISTINCTISH', (cell) => distinct(cell(), false)],
  ['TOLIST', (cell) => distinct(cell(), true)],
  ['SUM', (cell) => summing(cell(), false)],
  ['AVG', (cell) => summing(cell(), true)],
  ['MIN', (cell) => extreme(cell(), false)],
  ['MAX', (cell) => extreme(cell(), true)],
  ['STDDEV', (cell) => deviation(cell())],
  ['QUANTILE', (cell, args) => quantile(cell(), shareOf(args))],
  ['RANDOM_SAMPLE', (cell, args) => sample(cell(), args.countOf('RANDOM_SAMPLE'))],
  ['FIRST_VALUE', readFirstValue],
]);

/** These give values of their first property, and compute nothing. */
const picking = new Set(['TOLIST', 'MIN', 'MAX', 'QUANTILE', 'RANDOM_SAMPLE', 'FIRST_VALUE']);

export function reducerOf(call: ReducerCall, cellOf: (name: string) => number): Reducer {
  const name = call.reducer;
  const read = readers.get(name);
  if (read === undefined) throw unsupported(`the reducer ${quoted(name)}`);
  const args = new QueryArguments(call.args);
  const reducer = read(() => cellOf(propertyOf(args.textOf(name))), args);
  if (args.hasMore) throw args.unknown(name);
  return reducer;
}

/** The property whose values a valid call gives unchanged, or null. */
export function pickedPropertyOf({ reducer, args }: ReducerCall): string | null {
  return picking.has(reducer) ? propertyOf(args[0] as string) : null;
}

function readFirstValue(cell: () => number, args: QueryArguments): Reducer {
  const value = cell();
  if (!args.accept('BY')) return firstValue(value, null);
  return firstValue(value, { cell: cell(), isDescending: args.isDescending() });
}

function shareOf(args: QueryArguments): number {
  const share = args.numberOf('QUANTILE');
  if (share >= 0 && share <= 1) return share;
  throw new CommandError('ERR QUANTILE needs a share from 0 to 1');
}
