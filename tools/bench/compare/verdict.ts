// @ts-check
import { geometricMean, intervalOf } from './interval.ts';

/** @import { Interval } from './interval.ts' */
/** @typedef {'cpu' | 'rate'} Figure CPU time per request in µs, or requests per second */
/** @typedef {Record<Figure, number>} Sample */
/** @typedef {Map<string, Sample>} Samples what one process has achieved, by load */
/** @typedef {Record<Figure, Interval>} Ratios */
/** @typedef {{ loads: Map<string, Ratios>, mean: Ratios }} Comparison */

/** @type {[Figure, string][]} */
export const figures = [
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
 * @param {Samples[]} own of each round
 * @param {Samples[]} others of the same rounds
 * @returns {Comparison}
 */
export function compare(own, others) {
  /** @type {(names: string[], figure: Figure) => Interval} */
  const divide = (names, figure) => {
    /** @param {Samples | undefined} samples */
    const meanOf = (samples) =>
      geometricMean(names.map((name) => samples?.get(name)?.[figure] ?? NaN));
    return intervalOf(own.map((samples, round) => meanOf(samples) / meanOf(others[round])));
  };
  /** @param {string[]} names */
  const ratiosOf = (names) => ({ cpu: divide(names, 'cpu'), rate: divide(names, 'rate') });
  const shared = [...(own[0]?.keys() ?? [])].filter((name) => others[0]?.has(name));
  return { loads: new Map(shared.map((name) => [name, ratiosOf([name])])), mean: ratiosOf(shared) };
}

/**
 * @param {Ratios} ratios
 * @param {Figure} figure
 * @param {number} margin the factor by which the whole interval must differ from 1
 */
export function verdictOf(ratios, figure, margin = 1) {
  const { low, high } = ratios[figure];
  if (low > margin) return figure === 'cpu' ? 'slower' : 'faster';
  if (high < 1 / margin) return figure === 'cpu' ? 'faster' : 'slower';
  return 'undecided';
}

/**
 * The reasons why the gate fails, if it does.
 *
 * @param {Comparison} comparison
 */
export function failuresOf({ loads, mean }) {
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
