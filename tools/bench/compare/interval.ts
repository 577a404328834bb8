// @ts-check
import { sum } from '../common/statistics.ts';

/** @typedef {{ ratio: number, low: number, high: number }} Interval */

export const confidence = 0.99;
/** @type {number[]} by degrees of freedom */
const criticalValues = [];

/** @param {number[]} values */
export function geometricMean(values) {
  return Math.exp(sum(values.map(Math.log)) / values.length);
}

/**
 * The geometric mean of independent ratios, with Student's confidence interval of their logarithms.
 *
 * @param {number[]} ratios
 * @returns {Interval}
 */
export function intervalOf(ratios) {
  const ratio = geometricMean(ratios);
  const degrees = ratios.length - 1;
  if (degrees === 0) return { ratio, low: 0, high: Infinity };
  const variance = sum(ratios.map((one) => Math.log(one / ratio) ** 2)) / degrees;
  const t = (criticalValues[degrees] ??= criticalValue(degrees));
  const factor = Math.exp(t * Math.sqrt(variance / ratios.length));
  return { ratio, low: ratio / factor, high: ratio * factor };
}

/**
 * The two-sided critical value of Student's t. With t = √degrees · tan(angle), the density of the
 * angle is a power of its cosine on a finite range, which a plain sum integrates.
 *
 * @param {number} degrees of freedom
 */
export function criticalValue(degrees) {
  const steps = 200;
  const step = Math.PI / 2 / steps;
  /** @param {number} i */
  const weightOf = (i) => Math.cos((i + 0.5) * step) ** (degrees - 1);
  let missing = 0;
  for (let i = 0; i < steps; i++) missing += confidence * weightOf(i);
  let whole = 0;
  while (missing > weightOf(whole)) missing -= weightOf(whole++);
  return Math.sqrt(degrees) * Math.tan((whole + missing / weightOf(whole)) * step);
}
