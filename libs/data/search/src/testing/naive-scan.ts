import { sumOf } from '@kiwi/kernel';
import type { IndexDefinition } from '../definition/index-definition.ts';
import type { Document, SortKey } from '../documents/document.ts';
import { fieldWeightsOf } from '../index/field-weights.ts';
import { sortedBytesMax } from '../limits.ts';
import { childrenOf } from '../query/query-tree.ts';
import type { ParsedQuery, QueryNode, VectorRangeNode, WordNode } from '../query/query-tree.ts';
import {
  averageLengthOf,
  bm25Share,
  rarityOf,
  tfidfOfAll,
  tfidfShare,
} from '../selection/scorers.ts';
import type { Hit, Order, Scorer, Selection } from '../selection/selection.ts';
import { NaiveDocument } from './naive-matching.ts';

/**
 * What `select` and `mergeResults` must give for these documents, bit for bit. It looks at every
 * document, knows no limit of expansions, and finds the exact neighbours.
 */
export function naiveSelect(
  definition: IndexDefinition,
  documents: Iterable<readonly [key: string, document: Document]>,
  { query, keys, scorer, order, count }: Selection,
): { total: number; hits: Hit[] } {
  const all = [...documents].map(([key, document]) => new NaiveDocument(definition, key, document));
  const { root, knn } = query;
  let found = all
    .filter((document) => (keys?.includes(document.key) ?? true) && document.matches(root))
    .sort((a, b) => compare(a.key, b.key));
  if (knn !== null) {
    found = found
      .map((document) => ({ document, distance: document.distanceTo(knn) }))
      .filter(({ distance }) => distance !== null)
      .sort((a, b) => compare(a.distance, b.distance))
      .slice(0, knn.count)
      .map(({ document }) => document);
  }
  const scoring = scorer === null ? null : new NaiveScoring(definition, all, scorer);
  const hits = found.map((document) => {
    const distances = distancesOf(query, document);
    return {
      key: document.key,
      score: scoring?.scoreOf(document, query, definition.score) ?? 0,
      sortKey: sortKeyOf(order, document, distances),
      distances: [...distances.values()],
    };
  });
  // The sort is stable, and the hits are in the order of their KNN distances and keys.
  hits.sort((a, b) => {
    if (order.by === 'score') return compare(b.score, a.score);
    const sign = order.by !== 'key' && order.isDescending ? -1 : 1;
    const missing = Number(a.sortKey === null) - Number(b.sortKey === null);
    return missing || sign * compare(a.sortKey, b.sortKey) || compare(a.key, b.key);
  });
  return { total: hits.length, hits: hits.slice(0, count) };
}

class NaiveScoring {
  private readonly all: readonly NaiveDocument[];
  private readonly scorer: Scorer;
  private readonly weights: Float64Array;
  private readonly averageLength: number;
  private readonly rarities = new Map<string, number>();

  constructor(definition: IndexDefinition, all: readonly NaiveDocument[], scorer: Scorer) {
    this.all = all;
    this.scorer = scorer;
    this.weights = fieldWeightsOf(definition);
    this.averageLength = averageLengthOf(all.length, sumOf(all.map(({ tokens }) => tokens.length)));
  }

  scoreOf(document: NaiveDocument, { root, knn }: ParsedQuery, weight: number): number {
    const isAll = this.scorer === 'TFIDF' && root.kind === 'all' && knn === null;
    return isAll ? weight * tfidfOfAll(this.peakOf(document)) : this.add(0, document, root, weight);
  }

  /** Adds the parts of a node's words to a score, one after the other. */
  private add(score: number, document: NaiveDocument, node: QueryNode, weight: number): number {
    if (node.kind === 'not' || !document.matches(node)) return score;
    if (node.kind === 'word') {
      return score + (weight * this.rarityOf(node) * this.shareOf(document, node) || 0);
    }
    const parts: readonly QueryNode[] =
      node.kind === 'expansion'
        ? [...new Set(document.tokensOf(node).map(({ word }) => word))]
            .sort(compare)
            .map((word) => ({ kind: 'word', fields: node.fields, word, stem: null }))
        : childrenOf(node);
    const inner = node.kind === 'weighted' ? weight * node.weight : weight;
    return parts.reduce((sum, part) => this.add(sum, document, part, inner), score);
  }

  private rarityOf(node: WordNode): number {
    const { all, scorer, rarities } = this;
    const name = JSON.stringify(node);
    const rarity =
      rarities.get(name) ??
      rarityOf(scorer, all.length, all.filter((document) => document.matches(node)).length);
    rarities.set(name, rarity);
    return rarity;
  }

  private shareOf(document: NaiveDocument, node: WordNode): number {
    const frequency = this.frequencyOf(document.tokensOf(node));
    if (this.scorer === 'TFIDF') return tfidfShare(frequency, this.peakOf(document));
    return bm25Share(frequency, document.tokens.length, this.averageLength);
  }

  private peakOf({ tokens }: NaiveDocument): number {
    const each = tokens.map(({ word }) => tokens.filter((one) => one.word === word));
    return Math.max(0, ...each.map((same) => this.frequencyOf(same)));
  }

  private frequencyOf(tokens: NaiveDocument['tokens']): number {
    return sumOf(tokens, ({ field }) => this.weights[field] as number);
  }
}

function distancesOf({ root, knn }: ParsedQuery, document: NaiveDocument) {
  const distances = new Map<string, number | null>();
  if (knn !== null) distances.set(knn.distanceName, document.distanceTo(knn));
  for (const node of rangesOf(root)) {
    if (node.distanceName !== null)
      distances.set(node.distanceName, document.distanceInRange(node));
  }
  return distances;
}

function rangesOf(node: QueryNode): VectorRangeNode[] {
  return node.kind === 'vectorRange' ? [node] : childrenOf(node).flatMap(rangesOf);
}

function sortKeyOf(order: Order, { values }: NaiveDocument, distances: Map<string, number | null>) {
  if (order.by === 'distance') return distances.get(order.name) ?? null;
  const key = order.by === 'field' ? (values[order.field]?.sortKey ?? null) : null;
  return typeof key === 'string' ? key.slice(0, sortedBytesMax) : key;
}

function compare(a: SortKey | null, b: SortKey | null): number {
  return a === null || b === null ? 0 : Number(a > b) - Number(a < b);
}
