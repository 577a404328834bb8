import { CommandError } from '@kiwi/commands';
import { isOnMap, parseDouble } from '@kiwi/datatypes';
import { fieldNamed } from '../definition/index-definition.ts';
import type { FieldType, IndexDefinition } from '../definition/index-definition.ts';
import type { QueryArguments } from '../queries/query-arguments.ts';
import type { ParsedQuery, QueryNode } from '../query/query-tree.ts';
import { upperCase } from '../text/fold-case.ts';
import { quoted } from '../text/quoted.ts';

const metersPerUnit = new Map([
  ['M', 1],
  ['KM', 1000],
  ['MI', 1609.34],
  ['FT', 0.3048],
]);

/** `FILTER field min max`, the older form of `@field:[min max]`. */
export function numericFilterOf(args: QueryArguments, definition: IndexDefinition): QueryNode {
  const field = positionOf(args, definition, 'FILTER', 'NUMERIC');
  const [min, excludesMin] = boundOf(args.textOf('FILTER'));
  const [max, excludesMax] = boundOf(args.textOf('FILTER'));
  return { kind: 'numeric', field, min, max, excludesMin, excludesMax };
}

/** `GEOFILTER field longitude latitude radius unit`. */
export function geoFilterOf(args: QueryArguments, definition: IndexDefinition): QueryNode {
  const field = positionOf(args, definition, 'GEOFILTER', 'GEO');
  const centre = { longitude: args.numberOf('GEOFILTER'), latitude: args.numberOf('GEOFILTER') };
  const radius = args.numberOf('GEOFILTER');
  const meters = metersPerUnit.get(upperCase(args.textOf('GEOFILTER').slice(0, 3)));
  if (!isOnMap(centre) || radius < 0 || meters === undefined) {
    throw new CommandError(
      'ERR GEOFILTER needs a place on the map, a radius from 0 on, and m, km, mi or ft',
    );
  }
  return { kind: 'geo', field, centre, radiusMeters: radius * meters };
}

export function withFilters(query: ParsedQuery, filters: readonly QueryNode[]): ParsedQuery {
  if (filters.length === 0) return query;
  const children = [query.root, ...filters];
  return { ...query, root: { kind: 'and', children, slop: null, inOrder: false } };
}

function positionOf(
  args: QueryArguments,
  definition: IndexDefinition,
  option: string,
  type: FieldType,
): number {
  const name = args.textOf(option);
  const field = fieldNamed(definition, name);
  if (field?.type === type && field.isIndexed) return field.position;
  throw new CommandError(`ERR ${option} needs an indexed ${type} field, not ${quoted(name)}`);
}

function boundOf(text: string): [bound: number, isExcluded: boolean] {
  const isExcluded = text.startsWith('(');
  const bound = parseDouble(isExcluded ? text.slice(1) : text);
  if (bound === null) throw new CommandError(`ERR FILTER needs a number, not ${quoted(text)}`);
  return [bound, isExcluded];
}
