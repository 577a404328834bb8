import { sumOf } from '@kiwi/kernel';
import type { IndexDefinition } from '../definition/index-definition.ts';
import { fieldWeightsOf } from '../index/field-weights.ts';
import { matcherOf } from '../query/pattern-matcher.ts';
import { childrenOf } from '../query/query-tree.ts';
import type { QueryNode, TagNode, WordNode } from '../query/query-tree.ts';
import { scoresAll, scoresTags } from '../selection/scored-clauses.ts';
import {
  averageLengthOf,
  bm25Share,
  formulas,
  normalized,
  oldBm25Share,
  rarityOf,
  squashed,
  tfidfShare,
} from '../selection/scorers.ts';
import type { Formula } from '../selection/scorers.ts';
import type { Selection } from '../selection/selection.ts';
import type { NaiveDocument } from './naive-matching.ts';

/** The scores of the documents that a selection has found among all. */
export function naiveScores(
  definition: IndexDefinition,
  all: readonly NaiveDocument[],
  found: readonly NaiveDocument[],
  selection: Selection,
): number[] {
  const { scorer, tanhFactor } = selection;
  const formula = scorer === null ? null : formulas[scorer];
  if (formula === null) return found.map(({ score }) => (scorer === 'DOCSCORE' ? score : 0));
  const scoring = new NaiveScoring(definition, all, formula, selection);
  const scores = found.map((it) => scoring.sumOf(it) * (scorer === 'DISMAX' ? 1 : it.score) || 0);
  if (scorer === 'BM25STD.TANH') return scores.map((score) => squashed(score, tanhFactor));
  const top = scores.reduce((a, b) => Math.max(a, b), 0);
  return scorer === 'BM25STD.NORM' ? scores.map((score) => normalized(score, top)) : scores;
}

/** The node that tells which documents have a term, and the term's frequency in one of them. */
type Term = readonly [node: QueryNode, frequency: number];

class NaiveScoring {
  private readonly all: readonly NaiveDocument[];
  private readonly formula: Formula;
  private readonly selection: Selection;
  private readonly weights: Float64Array;
  private readonly averageLength: number;
  private readonly rarities = new Map<string, number>();

  constructor(
    definition: IndexDefinition,
    all: readonly NaiveDocument[],
    formula: Formula,
    selection: Selection,
  ) {
    this.all = all;
    this.formula = formula;
    this.selection = selection;
    this.weights = fieldWeightsOf(definition);
    this.averageLength = averageLengthOf(all.length, sumOf(all.map(({ tokens }) => tokens.length)));
  }

  sumOf(document: NaiveDocument): number {
    if (scoresAll(this.selection)) return this.shareOf(document, 1);
    return sumOf(this.partsOf(document, this.selection.query.root, 1));
  }

  /** What a node adds to a score, in the order of the additions. */
  private partsOf(document: NaiveDocument, node: QueryNode, weight: number): number[] {
    if (node.kind === 'not' || !document.matches(node)) return [];
    const inner = node.kind === 'weighted' ? weight * node.weight : weight;
    const lists = childrenOf(node).map((child) => this.partsOf(document, child, inner));
    for (const [term, frequency] of this.termsOf(document, node)) {
      lists.push([weight * this.rarityOf(term) * this.shareOf(document, frequency) || 0]);
    }
    if (this.formula !== 'DISMAX' || node.kind === 'and' || 'child' in node) return lists.flat();
    return [Math.max(0, ...lists.map((list) => sumOf(list)))];
  }

  private termsOf(document: NaiveDocument, node: QueryNode): Term[] {
    if (node.kind === 'tag') return scoresTags(this.selection) ? tagsOf(document, node) : [];
    if (node.kind !== 'word' && node.kind !== 'expansion') return [];
    const tokens = document.tokensOf(node);
    const exactly = (word: string): Term => {
      const exact: WordNode = { kind: 'word', fields: node.fields, word, stem: null };
      return [exact, this.frequencyOf(document.tokensOf(exact))];
    };
    if (node.kind === 'expansion') {
      return [...new Set(tokens.map(({ word }) => word))].sort().map(exactly);
    }
    const hasEnding = node.stem !== null && node.stem !== node.word;
    const family = tokens.filter(({ word }) => hasEnding || word !== node.word);
    return [exactly(node.word), [node, this.frequencyOf(family)]];
  }

  private rarityOf(node: QueryNode): number {
    const { all, formula, rarities } = this;
    const name = JSON.stringify(node);
    return rarities.getOrInsertComputed(name, () =>
      rarityOf(formula, all.length, all.filter((document) => document.matches(node)).length),
    );
  }

  private shareOf({ tokens }: NaiveDocument, frequency: number): number {
    switch (this.formula) {
      case 'BM25STD':
        return bm25Share(frequency, tokens.length, this.averageLength);
      case 'BM25':
        return oldBm25Share(frequency, this.averageLength);
      case 'TFIDF': {
        const each = tokens.map(({ word }) => tokens.filter((one) => one.word === word));
        return tfidfShare(frequency, Math.max(0, ...each.map((same) => this.frequencyOf(same))));
      }
      case 'TFIDF.DOCNORM':
        return tfidfShare(frequency, this.frequencyOf(tokens));
      case 'DISMAX':
        return frequency;
    }
  }

  private frequencyOf(tokens: NaiveDocument['tokens']): number {
    return sumOf(tokens, ({ field }) => this.weights[field] as number);
  }
}

function tagsOf({ values }: NaiveDocument, node: TagNode): Term[] {
  const value = values[node.field];
  const own = value?.type === 'TAG' ? [...value.tags].sort() : [];
  const named = node.tags.filter((tag) => own.includes(tag));
  const fitting = node.patterns.flatMap((pattern) => own.filter(matcherOf(pattern)));
  const tags = new Set([...named, ...fitting]);
  return [...tags].map((tag) => [{ ...node, tags: [tag], patterns: [] }, 1]);
}
