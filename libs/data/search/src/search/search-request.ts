import { CommandError } from '@kiwi/commands';
import { fieldNamed } from '../definition/index-definition.ts';
import type { IndexDefinition } from '../definition/index-definition.ts';
import { HighlightOptions } from '../highlight/highlight-options.ts';
import { columnsMax, inKeysMax, pipelineStepsMax, resultRowsMax } from '../limits.ts';
import { CommonOptions, namedFieldsOf, QueryArguments } from '../queries/query-arguments.ts';
import type { NamedField } from '../queries/query-arguments.ts';
import { parseQuery } from '../query/parse-query.ts';
import type { ParsedQuery, QueryNode } from '../query/query-tree.ts';
import { distanceNamesOf } from '../selection/distance-names.ts';
import type { Order, Selection } from '../selection/selection.ts';
import { quoted } from '../text/quoted.ts';
import { geoFilterOf, numericFilterOf, withFilters } from './legacy-filters.ts';

/** The arguments of FT.SEARCH. */
export interface SearchRequest {
  readonly selection: Selection;
  readonly offset: number;
  /** False with NOCONTENT or `RETURN 0`. */
  readonly hasContent: boolean;
  /** Null stands for the whole document. */
  readonly returned: readonly NamedField[] | null;
  readonly highlights: HighlightOptions | null;
  readonly withScores: boolean;
  /** Each payload is null, because FT.CREATE refuses PAYLOAD_FIELD. */
  readonly withPayloads: boolean;
  readonly withSortKeys: boolean;
  readonly dialect: number;
  readonly timeoutMs: number | null;
}

interface SortBy {
  readonly name: string;
  readonly isDescending: boolean;
}

export function parseSearch(definition: IndexDefinition, list: readonly string[]): SearchRequest {
  const args = new QueryArguments(list);
  const text = args.textOf('FT.SEARCH');
  const options = new CommonOptions();
  const filters: QueryNode[] = [];
  let offset = 0;
  let count = 10;
  let hasContent = true;
  let withScores = false;
  let withPayloads = false;
  let withSortKeys = false;
  let returned: NamedField[] | null = null;
  let keys: string[] | null = null;
  let sortBy: SortBy | null = null;
  let highlights: HighlightOptions | null = null;
  const highlighted = () => (highlights ??= new HighlightOptions(definition));
  while (args.hasMore) {
    if (options.read(args)) continue;
    if (args.accept('LIMIT')) {
      offset = args.countOf('LIMIT');
      count = args.countOf('LIMIT');
    } else if (args.accept('RETURN')) returned = withReturned(returned, args);
    else if (args.accept('SORTBY')) sortBy = sortByOf(args, sortBy);
    else if (args.accept('NOCONTENT')) hasContent = false;
    else if (args.accept('WITHSCORES')) withScores = true;
    else if (args.accept('WITHPAYLOADS')) withPayloads = true;
    // A scorer would only compare it with the payloads of documents.
    else if (args.accept('PAYLOAD')) args.textOf('PAYLOAD');
    else if (args.accept('WITHSORTKEYS')) withSortKeys = true;
    else if (args.accept('INKEYS')) keys = args.listOf('INKEYS', inKeysMax);
    else if (args.accept('HIGHLIGHT')) highlighted().read('HIGHLIGHT', args);
    else if (args.accept('SUMMARIZE')) highlighted().read('SUMMARIZE', args);
    else if (args.accept('FILTER')) filters.push(numericFilterOf(args, definition));
    else if (args.accept('GEOFILTER')) filters.push(geoFilterOf(args, definition));
    // The total is always exact, which satisfies both.
    else if (!args.accept('WITHCOUNT') && !args.accept('WITHOUTCOUNT'))
      throw args.unknown('FT.SEARCH');
    if (filters.length > pipelineStepsMax) {
      throw new CommandError(`ERR FT.SEARCH may have up to ${pipelineStepsMax} filters`);
    }
  }
  const query = withFilters(parseQuery(text, definition, options), filters);
  const order = orderOf(sortBy, definition, query);
  const isScored = count > 0 && (withScores || order.by === 'score');
  return {
    selection: {
      query,
      keys,
      scorer: isScored ? options.scorer : null,
      tanhFactor: options.tanhFactor,
      order,
      // One hit beyond the limit shows that the result would be cut.
      count: count === 0 ? 0 : Math.min(offset + count, resultRowsMax + 1),
    },
    offset,
    hasContent: hasContent && returned?.length !== 0,
    returned,
    highlights,
    withScores,
    withPayloads,
    withSortKeys,
    dialect: options.dialect,
    timeoutMs: options.timeoutMs,
  };
}

function withReturned(earlier: NamedField[] | null, args: QueryArguments): NamedField[] {
  const fields = [...(earlier ?? []), ...namedFieldsOf(args.listOf('RETURN'), 'RETURN')];
  if (fields.length <= columnsMax) return fields;
  throw new CommandError(`ERR RETURN may name up to ${columnsMax} fields`);
}

function sortByOf(args: QueryArguments, earlier: SortBy | null): SortBy {
  if (earlier !== null) throw new CommandError('ERR SORTBY may come only once');
  const name = args.textOf('SORTBY');
  return { name, isDescending: args.isDescending() };
}

function orderOf(sortBy: SortBy | null, definition: IndexDefinition, query: ParsedQuery): Order {
  if (sortBy === null) return { by: 'score' };
  const { isDescending } = sortBy;
  for (const name of [sortBy.name, sortBy.name.replace(/^@/, '')]) {
    if (distanceNamesOf(query).includes(name)) return { by: 'distance', name, isDescending };
    const field = fieldNamed(definition, name);
    if (field !== undefined) return { by: 'field', field: field.position, isDescending };
  }
  throw new CommandError(`ERR Property ${quoted(sortBy.name)} not loaded nor in schema`);
}
