import type { Steps } from '@kiwi/keyspace';
import type { SortKey } from '../documents/document.ts';
import type { IndexView } from '../index/index-view.ts';

import { Evaluation } from './evaluation.ts';
import { findMatches, giveMatchesBack, hitAt } from './matches.ts';
import { planOf } from './planner.ts';
import { keptSortKey } from './ranking.ts';
import type { Hit, PartialResult, Selection, SelectionInputs } from './selection.ts';

const batchLength = 128;

export interface ScannedHit extends Hit {
  /** The sort key of each field that was asked for. */
  readonly values: readonly (SortKey | null)[];
}

/**
 * Hands all matches to `take`, in batches and in an order that depends on the index's history. It
 * ignores the selection's order and count, and its result has no hits. The fields must be NUMERIC
 * or SORTABLE.
 */
export function* scanHits(
  view: IndexView,
  selection: Selection,
  inputs: SelectionInputs,
  fields: readonly number[],
  take: (hits: readonly ScannedHit[]) => Steps,
): Steps<PartialResult> {
  const run = new Evaluation(view, inputs);
  const plan = yield* planOf(run, selection.query.root);
  const matches = yield* findMatches(run, selection, plan);
  const { documents, size } = matches.set;
  for (let place = 0; place < size;) {
    const hits: ScannedHit[] = [];
    for (; place < size && hits.length < batchLength; place++) {
      const { key, score, distances } = hitAt(run, matches, place, null);
      const document = documents[place] as number;
      const values = fields.map((field) => keptSortKey(view, field, document));
      hits.push({ key, score, sortKey: null, distances, values });
      if (run.pace.isDue(300 + 100 * fields.length)) yield;
    }
    yield* take(hits);
  }
  giveMatchesBack(run, matches);
  return { total: size, hits: [] };
}
