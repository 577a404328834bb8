import { childrenOf } from '../query/query-tree.ts';
import type { ParsedQuery, QueryNode } from '../query/query-tree.ts';

/** The names of the distances that a query yields: that of KNN, and then those of its ranges. */
export function distanceNamesOf({ root, knn }: ParsedQuery): string[] {
  return knn === null ? rangeNamesOf(root) : [knn.distanceName, ...rangeNamesOf(root)];
}

function rangeNamesOf(node: QueryNode): string[] {
  if (node.kind !== 'vectorRange') return childrenOf(node).flatMap(rangeNamesOf);
  return node.distanceName === null ? [] : [node.distanceName];
}
