import { geometricMean, intervalOf } from './interval.ts';
import type { Interval } from './interval.ts';

/** CPU time per request in µs, or requests per second. */
export type Figure = 'cpu' | 'rate';
export type Sample = Record<Figure, number>;
/** What one process has achieved, by load. */
export type Samples = Map<string, Sample>;
export type Ratios = Record<Figure, Interval>;

export interface Comparison {
  loads: Map<string, Ratios>;
  mean: Ratios;
}

export const figures: [Figure, string][] = [
  ['cpu', 'CPU time'],
  ['rate', 'throughput'],
];

/**
 * One of many loads will look slower by chance, but hardly by this factor beyond its interval. So
 * nearly all false alarms come from the two means, each in one of 200 runs.
 */
const loadMargin = 1.1;

/**
 * Divides one server's figures by another's, for the loads that both have run. A round counts as
 * one observation, also for the mean, because all its turns and loads share the luck of a process.
 *
 * @param own of each round
 * @param others of the same rounds
 */
export function compare(own: Samples[], others: Samples[]): Comparison {
  const divide = (names: string[], figure: Figure) => {
    const meanOf = (samples: Samples | undefined) =>
      geometricMean(names.map((name) => samples?.get(name)?.[figure] ?? NaN));
    return intervalOf(own.map((samples, round) => meanOf(samples) / meanOf(others[round])));
  };
  const ratiosOf = (names: string[]) => ({
    cpu: divide(names, 'cpu'),
    rate: divide(names, 'rate'),
  });
  const shared = [...(own[0]?.keys() ?? [])].filter((name) => others[0]?.has(name));
  return { loads: new Map(shared.map((name) => [name, ratiosOf([name])])), mean: ratiosOf(shared) };
}

/** @param margin the factor by which the whole interval must differ from 1 */
export function verdictOf(ratios: Ratios, figure: Figure, margin = 1) {
  const { low, high } = ratios[figure];
  if (low > margin) return figure === 'cpu' ? 'slower' : 'faster';
  if (high < 1 / margin) return figure === 'cpu' ? 'faster' : 'slower';
  return 'undecided';
}

/** The reasons why the gate fails, if it does. */
export function failuresOf({ loads, mean }: Comparison) {
  if (!figures.every(([figure]) => Number.isFinite(mean[figure].high))) {
    return ['There are too few figures for a verdict.'];
  }
  return figures.flatMap(([figure, label]) => [
    ...[...loads]
      .filter(([, ratios]) => verdictOf(ratios, figure, loadMargin) === 'slower')
      .map(([name]) => `By ${label}, "${name}" is clearly a tenth slower.`),
    ...(verdictOf(mean, figure) === 'slower' ? [`By ${label}, the mean is clearly slower.`] : []),
  ]);
}
