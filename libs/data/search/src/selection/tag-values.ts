import { CommandError } from '@kiwi/commands';
import type { Steps } from '@kiwi/keyspace';
import type { IndexView } from '../index/index-view.ts';
import { tagValuesMax } from '../limits.ts';
import { Pace } from '../tables/pace.ts';
import { compareTexts, merged } from '../tables/sorting.ts';
import { liveTerms } from './expansion.ts';

const tooManyValues = new CommandError(
  `ERR The field has more than ${tagValuesMax} tags. Use FT.AGGREGATE with GROUPBY and a cursor.`,
);

/** The tags that the documents of a view have in a TAG field, sorted. With NOINDEX, it has none. */
export function* tagValuesOf(view: IndexView, field: number): Steps<string[]> {
  const vocabulary = view.tables.field(field).tags?.vocabulary;
  if (vocabulary === undefined) return [];
  const search = { vocabulary, pattern: null, fields: null, limit: tagValuesMax };
  return withinLimit(yield* liveTerms(view, search, new Pace()));
}

export function* mergeTagValues(lists: readonly (readonly string[])[]): Steps<string[]> {
  return withinLimit(yield* unionOf(lists, new Pace()));
}

/** The texts of sorted lists, sorted and without repeats. */
export function* unionOf(lists: readonly (readonly string[])[], pace: Pace): Steps<string[]> {
  const all = yield* merged(lists, compareTexts, Infinity, pace);
  if (lists.length === 1) return all;
  const union: string[] = [];
  for (const text of all) {
    if (text !== union.at(-1)) union.push(text);
    if (pace.isDue(30)) yield;
  }
  return union;
}

function withinLimit(tags: string[]): string[] {
  if (tags.length > tagValuesMax) throw tooManyValues;
  return tags;
}
