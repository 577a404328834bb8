import type { SortKey } from '../documents/document.ts';
import { compareTexts } from '../tables/sorting.ts';
import type { Hit, Selection } from './selection.ts';

/** NaN and then null come last in both directions. */
export function compareSortKeys(
  a: SortKey | null,
  b: SortKey | null,
  isDescending: boolean,
): number {
  if (a === b) return 0;
  if (a === null || b === null) return a === null ? 1 : -1;
  if (Number.isNaN(a) || Number.isNaN(b)) return Number(Number.isNaN(a)) - Number(Number.isNaN(b));
  return a < b === isDescending ? 1 : -1;
}

/** Compares by the distance of the KNN clause, and then by key. */
export function compareNeighbours(a: Hit, b: Hit): number {
  const order = compareSortKeys(a.distances[0] ?? null, b.distances[0] ?? null, false);
  return order || compareTexts(a.key, b.key);
}

/** The order of a selection's hits. */
export function hitOrderOf({ order, query }: Selection): (a: Hit, b: Hit) => number {
  const byKey = (a: Hit, b: Hit) => compareTexts(a.key, b.key);
  if (order.by === 'key') return byKey;
  if (order.by !== 'score') {
    return (a, b) => compareSortKeys(a.sortKey, b.sortKey, order.isDescending) || byKey(a, b);
  }
  const byTie = query.knn === null ? byKey : compareNeighbours;
  return (a, b) => compareSortKeys(a.score, b.score, true) || byTie(a, b);
}
