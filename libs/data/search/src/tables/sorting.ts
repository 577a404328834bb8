import type { Steps } from '@kiwi/keyspace';
import type { Pace } from './pace.ts';

/** V8 sorts runs of this length, which are then merged in steps. */
const runLength = 256;

const comparisonWork = 60;

type Comparison<T> = (a: T, b: T) => number;

/** The order of byte strings. */
export function compareTexts(a: string, b: string): number {
  if (a === b) return 0;
  return a < b ? -1 : 1;
}

/** The first six bytes of a text as a number, which never contradicts the order of texts. */
export function leadOf(text: string, padding = 0): number {
  let lead = 0;
  for (let i = 0; i < 6; i++) lead = 256 * lead + (i < text.length ? text.charCodeAt(i) : padding);
  return lead;
}

/** A sorted copy. */
export function* sorted<T>(items: readonly T[], compare: Comparison<T>, pace: Pace): Steps<T[]> {
  const runs: T[][] = [];
  for (let from = 0; from < items.length; from += runLength) {
    const run = items.slice(from, from + runLength).sort(compare);
    runs.push(run);
    if (pace.isDue(8 * comparisonWork * run.length)) yield;
  }
  return yield* merged(runs, compare, Infinity, pace);
}

/** The first `count` items of sorted lists, in a new list. */
export function* merged<T>(
  lists: readonly (readonly T[])[],
  compare: Comparison<T>,
  count: number,
  pace: Pace,
): Steps<T[]> {
  if (lists.length <= 1) return (lists[0] ?? []).slice(0, count);
  const half = lists.length >>> 1;
  const a = yield* merged(lists.slice(0, half), compare, count, pace);
  const b = yield* merged(lists.slice(half), compare, count, pace);
  const length = Math.min(count, a.length + b.length);
  const result = new Array<T>(length);
  for (let i = 0, j = 0; i + j < length;) {
    const takesA = j === b.length || (i < a.length && compare(a[i] as T, b[j] as T) <= 0);
    result[i + j] = (takesA ? a[i++] : b[j++]) as T;
    if (pace.isDue(comparisonWork)) yield;
  }
  return result;
}
