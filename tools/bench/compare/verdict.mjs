import { median } from '../common/statistics.mjs';

/** The highest ratio of processor time per request, new to old, that passes. */
export const ratioMax = 1.1;
/** One pair of runs differs by about this much on a shared machine, even for equal builds. */
const noise = 0.1;
/** No load fails by the chance of one or two rounds. */
const roundsToFail = 3;
const roundsMax = 7;

/**
 * Judges a load by the median of its ratios so far: 'passed', 'failed', or null if it needs another
 * round. The fewer the rounds, the further from the limit the median must be.
 */
export function verdictOf(ratios) {
  const margin = ratios.length >= roundsMax ? 0 : noise / ratios.length;
  const ratio = median(ratios);
  if (ratio <= ratioMax - margin) return 'passed';
  return ratio > ratioMax + margin && ratios.length >= roundsToFail ? 'failed' : null;
}
