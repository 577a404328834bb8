import { quotients, sum } from '../common/statistics.ts';

export interface Interval {
  ratio: number;
  low: number;
  high: number;
}

export const confidence = 0.99;
/** By degrees of freedom. */
const criticalValues: number[] = [];

export function geometricMean(values: number[]) {
  return Math.exp(sum(values.map(Math.log)) / values.length);
}

/**
 * The geometric mean of independent ratios, with Student's confidence interval of their logarithms.
 */
export function intervalOf(ratios: number[]): Interval {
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
 * @param degrees of freedom
 */
export function criticalValue(degrees: number) {
  const steps = 200;
  const step = Math.PI / 2 / steps;
  const weightOf = (i: number) => Math.cos((i + 0.5) * step) ** (degrees - 1);
  let missing = 0;
  for (let i = 0; i < steps; i++) missing += confidence * weightOf(i);
  let whole = 0;
  while (missing > weightOf(whole)) missing -= weightOf(whole++);
  return Math.sqrt(degrees) * Math.tan((whole + missing / weightOf(whole)) * step);
}

/** `1.20 (1.15 to 1.25)`, for the ratios within each round. */
export function describeRatio(values: number[], others: number[]) {
  const { ratio, low, high } = intervalOf(quotients(values, others));
  return `${ratio.toFixed(2)} (${low.toFixed(2)} to ${high.toFixed(2)})`;
}
