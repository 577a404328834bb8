import type { SeededRandom } from '@kiwi/kernel/testing';

/**
 * Where careless arithmetic on a counter first goes wrong: packed with 32 other bits into a double,
 * treated as a signed 32-bit integer, and treated as an unsigned one.
 */
export const ageBoundaries: readonly number[] = [2 ** 21, 2 ** 31, 2 ** 32];

/** How a counter grows. */
export interface CounterGrowth {
  /** Its value after ten years of load. */
  readonly tenYears: number;
  /** How far it advances in one run, at least. A drawn age is at most so far below a boundary. */
  readonly reach: number;
}

/**
 * Draws the start of a counter that only counts up. With equal chances, it is 0, from 1 to `reach`
 * below one of the three {@link ageBoundaries}, or from `tenYears` to `tenYears + reach`.
 */
export function drawAge(random: SeededRandom, { tenYears, reach }: CounterGrowth): number {
  const distance = random.integer(1, reach);
  const belowBoundaries = ageBoundaries.map((boundary) => Math.max(0, boundary - distance));
  return random.pick([0, ...belowBoundaries, Math.ceil(tenYears) + distance]);
}

/** The boundary that a counter reached on its way from `start` to `end`; null if there is none. */
export function crossedBoundary(start: number, end: number): number | null {
  return ageBoundaries.findLast((boundary) => start < boundary && boundary <= end) ?? null;
}
