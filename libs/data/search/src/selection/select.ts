import type { Steps } from '@kiwi/keyspace';
import type { IndexView } from '../index/index-view.ts';
import { BestNumbers } from '../tables/best-numbers.ts';

import { Limit } from '../tables/limit.ts';
import { sorted } from '../tables/sorting.ts';
import { Evaluation } from './evaluation.ts';
import { filtered, findMatches, giveMatchesBack, hitAt } from './matches.ts';
import type { Matches } from './matches.ts';
import { planOf } from './planner.ts';
import { rankingOf } from './ranking.ts';
import type { Hit, PartialResult, Selection, SelectionInputs } from './selection.ts';

/** Matches are ranked, and their sort keys loaded, in batches of this length. */
const batchLength = 128;

/** The leads of one batch. No query pauses while it uses them. */
const leads = new Float64Array(batchLength);

/** A hit without its texts, and its place in the lists that sort it. */
const hitBytes = 150;

/** One shard's part of a result. */
export function* select(
  view: IndexView,
  selection: Selection,
  inputs: SelectionInputs,
): Steps<PartialResult> {
  const run = new Evaluation(view, inputs);
  const plan = yield* planOf(run, selection.query.root);
  const count = selection.query.knn === null ? selection.count : Infinity;
  if (count === 0) {
    const scope = yield* filtered(run, selection, plan);
    const total = (scope ?? view).size;
    run.giveBack(scope);
    return { total, hits: [] };
  }
  const matches = yield* findMatches(run, selection, plan);
  const result = {
    total: matches.set.size,
    hits: yield* bestOf(run, selection, matches, count),
  };
  giveMatchesBack(run, matches);
  return result;
}

function* bestOf(
  run: Evaluation,
  selection: Selection,
  matches: Matches,
  count: number,
): Steps<Hit[]> {
  const { view, pace } = run;
  const { documents, size } = matches.set;
  const { texts } = view.tables.keys;
  const { compare: byOrder, sortKeyAt, leadsOf, loader } = rankingOf(run, selection, matches);
  const compare = (a: number, b: number) =>
    byOrder(a, b) || texts.compare(documents[a] as number, documents[b] as number);
  run.hold(hitBytes * Math.min(count, size));
  const best = new BestNumbers(count, compare);
  const replacementWork = 100 * (32 - Math.clz32(Math.min(count, size)));
  // Most matches lose by their lead alone, which is far cheaper than the whole comparison.
  const limit = new Limit(count < size ? count : Infinity, Infinity);
  for (let from = 0; from < size; from += batchLength) {
    const to = Math.min(size, from + batchLength);
    if (loader !== undefined) yield* loader.load(to);
    let work = 0;
    if (leadsOf === undefined) leads.fill(0);
    else leadsOf(from, to, leads);
    const end = noteLeads(limit, to - from) ? to : from;
    for (let place = from; place < end; place++) {
      if (count >= size) best.numbers.push(place);
      else if (!((leads[place - from] as number) > limit.value)) {
        const out = best.offer(place);
        if (out >= 0) loader?.forget(out);
        work += out === place ? 40 : replacementWork;
      }
    }
    if (pace.isDue(2000 + work)) yield;
  }
  const hits: Hit[] = [];
  for (const place of yield* sorted(best.numbers, compare, pace)) {
    const hit = hitAt(run, matches, place, sortKeyAt(place));
    hits.push(hit);
    const isCopied = loader === undefined && typeof hit.sortKey === 'string';
    run.hold(hit.key.length + (isCopied ? hit.sortKey.length : 0));
    if (pace.isDue(400)) yield;
  }
  run.inputs.tracer?.ended('Sorter', hits.length);
  return hits;
}

/** Returns whether any match of the batch may be among the best. */
function noteLeads(limit: Limit, length: number): boolean {
  const { value } = limit;
  let hasChance = false;
  for (let at = 0; at < length; at++) {
    const lead = leads[at] as number;
    if (lead > value) continue;
    limit.note(lead);
    hasChance = true;
  }
  return hasChance;
}
