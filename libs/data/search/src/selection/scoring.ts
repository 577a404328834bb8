import type { Steps } from '@kiwi/keyspace';
import type { DocumentSet } from '../tables/document-set.ts';
import { pieceLength } from '../tables/pace.ts';
import type { Evaluation, Scope } from './evaluation.ts';
import { collectWord } from './leaves.ts';
import { matchesOf } from './matching.ts';
import type { Clause, Word } from './plan.ts';
import { averageLengthOf, bm25Share, rarityOf, tfidfShare } from './scorers.ts';
import type { Scorer } from './selection.ts';

/** Whether a clause has words that are not negated. */
export function isScored(clause: Clause): boolean {
  if (clause.kind === 'not') return false;
  if ('children' in clause) return clause.children.some(isScored);
  return 'child' in clause ? isScored(clause.child) : clause.kind === 'words';
}

/** Whether a clause matches exactly the documents that get a score from one of its words. */
export function isAnyWord(clause: Clause): boolean {
  if (clause.kind === 'or') return clause.children.every(isAnyWord);
  return clause.kind === 'weighted' ? isAnyWord(clause.child) : clause.kind === 'words';
}

/**
 * Adds the score of each match to its value. The words add their parts in the order of the query,
 * whatever the order of matching was, because the last bit of a sum depends on it.
 */
export class Scoring {
  private readonly run: Evaluation;
  private readonly scorer: Scorer;
  private readonly matches: DocumentSet;
  private readonly documents: number;
  private readonly averageLength: number;
  /** How many documents of all shards have a word. Null if there is only this shard. */
  private readonly having: ReadonlyMap<string, number> | null;

  constructor(run: Evaluation, scorer: Scorer, matches: DocumentSet) {
    const { view, inputs } = run;
    this.run = run;
    this.scorer = scorer;
    this.matches = matches;
    this.documents = inputs.statistics?.documents ?? view.size;
    this.averageLength = averageLengthOf(this.documents, inputs.statistics?.words ?? view.words);
    this.having = inputs.statistics === null ? null : new Map(inputs.statistics.terms);
  }

  /** Scores the candidates that match the clause, and adds them to the matches if they are new. */
  *add(clause: Clause, candidates: Scope, allMatch: boolean, weight: number): Steps {
    if (candidates?.size === 0) return;
    if (clause.kind === 'words') {
      for (const word of clause.words) yield* this.addWord(word, candidates, weight);
    } else if (clause.kind === 'weighted') {
      yield* this.add(clause.child, candidates, allMatch, weight * clause.weight);
    } else if (clause.kind === 'optional') {
      yield* this.add(clause.child, candidates, false, weight);
    } else if (clause.kind === 'or') {
      for (const child of clause.children) yield* this.add(child, candidates, false, weight);
    } else if (clause.kind === 'and' && isScored(clause)) {
      const matched = allMatch ? candidates : yield* matchesOf(this.run, clause, candidates);
      for (const child of clause.children) yield* this.add(child, matched, true, weight);
      if (!allMatch) this.run.giveBack(matched);
    }
  }

  private *addWord(word: Word, candidates: Scope, weight: number): Steps {
    const { run, having } = this;
    const found = run.takeSet();
    yield* collectWord(run, word, having === null ? null : candidates, found);
    const documents = having === null ? found.size : (having.get(word.name) ?? 0);
    const worth = weight * rarityOf(this.scorer, this.documents, documents);
    for (let from = 0; from < found.size; from += pieceLength) {
      const to = Math.min(found.size, from + pieceLength);
      this.addShares(found, from, to, candidates, worth);
      if (run.pace.isDue(40 * (to - from))) yield;
    }
    run.giveBack(found);
    if (run.pace.isDue(300)) yield;
  }

  private addShares(found: DocumentSet, from: number, to: number, only: Scope, worth: number) {
    const { matches, averageLength } = this;
    const { lengths, peaks } = this.run.view.tables.text;
    const isBm25 = this.scorer === 'BM25STD';
    for (let at = from; at < to; at++) {
      const document = found.documents[at] as number;
      if (only?.has(document) === false) continue;
      const frequency = found.values[at] as number;
      const share = isBm25
        ? bm25Share(frequency, lengths.get(document), averageLength)
        : tfidfShare(frequency, peaks.get(document));
      const place = matches.add(document);
      // Absurd weights can give 0 times infinity, and NaN has no place in an order.
      (matches.values[place] as number) += worth * share || 0;
    }
  }
}
