import type { Steps } from '@kiwi/keyspace';
import type { IndexView } from '../index/index-view.ts';
import { Pace } from '../tables/pace.ts';
import { Evaluation } from './evaluation.ts';
import { collectForms, collectTag } from './leaves.ts';
import { nameOfTag, nameOfTyped } from './plan.ts';
import type { Clause } from './plan.ts';
import { planOf } from './planner.ts';
import { scoresAnything, scoresTags } from './scored-clauses.ts';
import { formulas } from './scorers.ts';
import type { Selection, SelectionInputs, TermStatistics } from './selection.ts';

/** Whether the scores of a selection depend on the other shards. */
export function needsStatistics(selection: Selection): boolean {
  const { scorer, count } = selection;
  if (scorer === null || scorer === 'DISMAX' || formulas[scorer] === null) return false;
  return count > 0 && scoresAnything(selection);
}

/** One shard's part of the statistics. */
export function* statisticsOf(
  view: IndexView,
  selection: Selection,
  inputs: Omit<SelectionInputs, 'statistics'>,
): Steps<TermStatistics> {
  const run = new Evaluation(view, { ...inputs, statistics: null });
  const { pace } = run;
  const { spareSets } = view.tables;
  const { root } = yield* planOf(run, selection.query.root);
  const terms: [string, number][] = [];
  const hasTags = scoresTags(selection);
  for (const clause of leavesOf(root)) {
    for (const word of clause.kind === 'words' ? clause.words : []) {
      const found = spareSets.take(view.end);
      yield* collectForms(run, word.forms, null, found, 0, 1);
      terms.push([nameOfTyped(word), found.size]);
      if (word.family !== null) {
        yield* collectForms(run, word.forms, null, found, 1);
        terms.push([word.name, found.size]);
      }
      spareSets.giveBack(found);
      if (pace.isDue(300)) yield;
    }
    if (clause.kind !== 'tags' || !hasTags) continue;
    for (const term of clause.terms) {
      const having = yield* collectTag(run, clause.index, term, null, null);
      if (having > 0) terms.push([nameOfTag(clause, term), having]);
      if (pace.isDue(300)) yield;
    }
  }
  return { documents: view.size, words: view.words, terms };
}

export function* sumOfStatistics(parts: readonly TermStatistics[]): Steps<TermStatistics> {
  const terms = new Map<string, [string, number]>();
  const pace = new Pace();
  let documents = 0;
  let words = 0;
  for (const part of parts) {
    documents += part.documents;
    words += part.words;
    for (const [term, having] of part.terms) {
      terms.set(term, [term, (terms.get(term)?.[1] ?? 0) + having]);
      if (pace.isDue(300)) yield;
    }
  }
  return { documents, words, terms: [...terms.values()] };
}

/** The leaves that are not negated. */
function* leavesOf(clause: Clause): Generator<Clause, void, undefined> {
  if ('children' in clause) for (const child of clause.children) yield* leavesOf(child);
  else if (!('child' in clause)) yield clause;
  else if (clause.kind !== 'not') yield* leavesOf(clause.child);
}
