import type { Field, IndexDefinition } from '../definition/index-definition.ts';
import type { KnnClause, Pattern, QueryNode } from '../query/query-tree.ts';
import { formatExact } from '../rows/value.ts';

/** What FT.EXPLAIN and FT.PROFILE call each kind of node. */
export const typeNames: Readonly<Record<QueryNode['kind'], string>> = {
  all: 'WILDCARD',
  none: 'EMPTY',
  and: 'INTERSECT',
  or: 'UNION',
  not: 'NOT',
  optional: 'OPTIONAL',
  weighted: 'WEIGHT',
  word: 'TEXT',
  expansion: 'TEXT',
  tag: 'TAG',
  numeric: 'NUMERIC',
  geo: 'GEO',
  shape: 'GEOSHAPE',
  missing: 'ISMISSING',
  vectorRange: 'VECTOR',
};

export function nameAt({ fields }: IndexDefinition, position: number): string {
  return (fields[position] as Field).name;
}

/** What a node without children looks for, or null. */
export function termOf(node: QueryNode, definition: IndexDefinition): string | null {
  const field = 'field' in node ? `@${nameAt(definition, node.field)}` : '';
  switch (node.kind) {
    case 'word':
      return node.word || '""';
    case 'expansion':
      return patternText(node.pattern);
    case 'tag':
      return [...node.tags, ...node.patterns.map(patternText)].join(' | ');
    case 'numeric': {
      const from = node.excludesMin ? '<' : '<=';
      const to = node.excludesMax ? '<' : '<=';
      return `${boundText(node.min)} ${from} ${field} ${to} ${boundText(node.max)}`;
    }
    case 'geo':
      return `${field} within ${node.radiusMeters} m of ${node.centre.longitude},${node.centre.latitude}`;
    case 'shape':
      return `${field} ${node.relation} ${node.text}`;
    case 'missing':
      return field;
    case 'vectorRange':
      return `${field} within ${node.radius}`;
    default:
      return null;
  }
}

export function knnText(
  { count, field, distanceName }: KnnClause,
  definition: IndexDefinition,
): string {
  return `K=${count} nearest vectors in @${nameAt(definition, field)} AS ${distanceName}`;
}

export function patternText(pattern: Pattern): string {
  const { kind, text } = pattern;
  const marks = pattern.kind === 'fuzzy' ? '%'.repeat(pattern.distance) : '';
  const before = kind === 'suffix' || kind === 'infix' ? '*' : marks;
  const after = kind === 'prefix' || kind === 'infix' ? '*' : marks;
  return `${kind.toUpperCase()}{${before}${text}${after}}`;
}

/** Six decimals as in Redis, unless that would show another number. */
function boundText(bound: number): string {
  const fixed = bound.toFixed(6);
  return Number.isFinite(bound) && Number(fixed) === bound ? fixed : formatExact(bound);
}
