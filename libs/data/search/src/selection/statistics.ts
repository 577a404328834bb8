import type { Steps } from '@kiwi/keyspace';
import type { IndexView } from '../index/index-view.ts';
import { childrenOf } from '../query/query-tree.ts';
import type { QueryNode } from '../query/query-tree.ts';
import { Pace } from '../tables/pace.ts';
import { collectWord } from './leaves.ts';
import type { Clause, Word } from './plan.ts';
import { planOf } from './planner.ts';
import type { Selection, TermStatistics } from './selection.ts';

/** Whether the scores of a selection depend on the other shards. */
export function needsStatistics({ scorer, query, count }: Selection): boolean {
  return scorer !== null && count > 0 && hasScoredWords(query.root);
}

/** One shard's part of the statistics. */
export function* statisticsOf(view: IndexView, selection: Selection): Steps<TermStatistics> {
  const pace = new Pace();
  const { spareSets } = view.tables;
  const { root } = yield* planOf(view, selection.query.root, pace);
  const terms: [string, number][] = [];
  for (const word of scoredWordsOf(root)) {
    const found = spareSets.take(view.end);
    yield* collectWord({ view, pace }, word, null, found);
    terms.push([word.name, found.size]);
    spareSets.giveBack(found);
    if (pace.isDue(300)) yield;
  }
  return { documents: view.size, words: view.words, terms };
}

export function sumOfStatistics(parts: readonly TermStatistics[]): TermStatistics {
  const terms = new Map<string, number>();
  let [documents, words] = [0, 0];
  for (const part of parts) {
    documents += part.documents;
    words += part.words;
    for (const [term, having] of part.terms) terms.set(term, (terms.get(term) ?? 0) + having);
  }
  return { documents, words, terms: [...terms] };
}

function hasScoredWords(node: QueryNode): boolean {
  if (node.kind === 'word' || node.kind === 'expansion') return true;
  return node.kind !== 'not' && childrenOf(node).some(hasScoredWords);
}

function* scoredWordsOf(clause: Clause): Generator<Word, void, undefined> {
  if (clause.kind === 'words') yield* clause.words;
  else if ('children' in clause) for (const child of clause.children) yield* scoredWordsOf(child);
  else if ('child' in clause && clause.kind !== 'not') yield* scoredWordsOf(clause.child);
}
