import type { Steps } from '@kiwi/keyspace';

import { Pace } from '../tables/pace.ts';
import { merged, sorted } from '../tables/sorting.ts';

import { compareNeighbours, hitOrderOf } from './hit-order.ts';
import type { Hit, PartialResult, Selection } from './selection.ts';

/** The result that one index of all the shards' documents would give. */
export function* mergeResults<H extends Hit>(
  selection: Selection,
  parts: readonly PartialResult<H>[],
): Steps<PartialResult<H>> {
  const pace = new Pace();
  const { query, count } = selection;
  const order = hitOrderOf(selection);
  const lists = parts.map((part) => part.hits);
  const total = parts.reduce((sum, part) => sum + part.total, 0);
  if (query.knn === null || total <= query.knn.count) {
    return { total, hits: yield* merged<H>(lists, order, count, pace) };
  }
  const all = ([] as H[]).concat(...lists);
  const nearest = (yield* sorted<H>(all, compareNeighbours, pace)).slice(0, query.knn.count);
  const hits = (yield* sorted<H>(nearest, order, pace)).slice(0, count);
  return { total: query.knn.count, hits };
}
