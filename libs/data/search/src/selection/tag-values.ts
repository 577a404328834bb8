import type { Steps } from '@kiwi/keyspace';
import type { IndexView } from '../index/index-view.ts';
import { Pace } from '../tables/pace.ts';
import { liveTerms } from './expansion.ts';
import { TermBudget } from './term-budget.ts';

/** The tags that the documents of a view have in a TAG field, sorted. With NOINDEX, it has none. */
export function* tagValuesOf(view: IndexView, field: number): Steps<string[]> {
  const vocabulary = view.tables.field(field).tags?.vocabulary;
  if (vocabulary === undefined) return [];
  const search = { vocabulary, pattern: null, fields: null, budget: new TermBudget('tagValues') };
  return yield* liveTerms(view, search, new Pace());
}

export function mergeTagValues(lists: readonly (readonly string[])[]): Steps<string[]> {
  return new TermBudget('tagValues').unite(lists, new Pace());
}
