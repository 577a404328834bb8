import { AggregateQuery } from '../aggregate/aggregate-query.ts';
import type { IndexDefinition } from '../definition/index-definition.ts';
import { HybridQuery } from '../hybrid/hybrid-query.ts';
import type { Query, QueryKind } from '../queries/query.ts';
import { SearchQuery } from '../search/search-query.ts';

const classes = { search: SearchQuery, aggregate: AggregateQuery, hybrid: HybridQuery };

/** Parses the arguments that follow the name of the index. Throws a `CommandError`. */
export function queryOf(
  kind: QueryKind,
  definition: IndexDefinition,
  args: readonly string[],
): Query {
  return new classes[kind](definition, args);
}
