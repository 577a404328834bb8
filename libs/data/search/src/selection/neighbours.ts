import type { Steps } from '@kiwi/keyspace';
import type { Field } from '../definition/index-definition.ts';

import { vectorsIn } from '../documents/read-document.ts';
import type { KnnClause, VectorRangeNode } from '../query/query-tree.ts';
import type { DocumentSet } from '../tables/document-set.ts';
import { sorted } from '../tables/sorting.ts';
import type { Neighbour, VectorField, VectorFilter, VectorQuery } from '../vectors/vector-field.ts';
import type { Evaluation, Scope } from './evaluation.ts';
import { compareSortKeys } from './hit-order.ts';

/** The nearest documents of a scope, with their distances as values. Ties are decided by key. */
export function* nearestOf(run: Evaluation, knn: KnnClause, scope: Scope): Steps<DocumentSet> {
  const { keys } = run.view.tables;
  const found = yield* vectorsOf(run, knn).nearest(queryOf(run, knn, scope), knn.count);
  if (found.length <= knn.count) return yield* setOf(run, found);
  const compare = (a: Neighbour, b: Neighbour) =>
    compareSortKeys(a.distance, b.distance, false) || keys.texts.compare(a.document, b.document);
  return yield* setOf(run, (yield* sorted(found, compare, run.pace)).slice(0, knn.count));
}

/** The documents of a scope in a range, with their distances as values. */
export function* inRange(run: Evaluation, node: VectorRangeNode, scope: Scope): Steps<DocumentSet> {
  const found = yield* vectorsOf(run, node).within(queryOf(run, node, scope), node.radius);
  return yield* setOf(run, found);
}

function vectorsOf({ view }: Evaluation, { field }: KnnClause | VectorRangeNode): VectorField {
  return view.tables.field(field).vectors as VectorField;
}

function queryOf(run: Evaluation, clause: KnnClause | VectorRangeNode, scope: Scope): VectorQuery {
  const { definition, tables } = run.view;
  const field = definition.fields[clause.field] as Field;
  const { valueOf, prefetch } = run.inputs;
  const keyOf = (document: number) => tables.keyOf(document);
  const load = (document: number) => {
    const vectors = vectorsIn(definition, field, valueOf(keyOf(document)));
    if (vectors === null) throw new Error('A key has lost the vector that its index has.');
    return vectors;
  };
  return {
    vector: clause.vector,
    filter: filterOf(run, scope),
    load,
    prefetch: prefetch && ((documents) => prefetch(documents.map(keyOf))),
  };
}

function filterOf({ view }: Evaluation, scope: Scope): VectorFilter {
  if (scope !== null) {
    const list = () => scope.documents.subarray(0, scope.size);
    return { size: scope.size, among: view.size, has: (document) => scope.has(document), list };
  }
  const { documents } = view;
  const list = () => {
    const numbers = new Int32Array(documents.size);
    for (let i = 0, last = 0; i < numbers.length; i++) numbers[i] = last = documents.next(last + 1);
    return numbers;
  };
  return { size: view.size, among: view.size, has: (document) => documents.has(document), list };
}

function* setOf(run: Evaluation, neighbours: readonly Neighbour[]): Steps<DocumentSet> {
  const set = run.takeSet();
  for (const { document, distance } of neighbours) {
    const place = set.add(document);
    set.values[place] = distance;
    if (run.pace.isDue(30)) yield;
  }
  return set;
}
