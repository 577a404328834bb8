import { formatDouble } from '@kiwi/datatypes';
import type { Steps } from '@kiwi/keyspace';
import type { ReplySink } from '@kiwi/resp-protocol';
import type { IndexDefinition } from '../definition/index-definition.ts';
import type { SortKey } from '../documents/document.ts';
import { Budget, checkRowCount } from '../queries/budget.ts';
import type { Answer, Host, Query, ShardContent, ShardResult } from '../queries/query.ts';
import { bytesOfHit, loadHits } from '../rows/loaded-hits.ts';
import type { LoadedHit } from '../rows/loaded-hits.ts';
import { formatExact } from '../rows/value.ts';
import {
  beginResults,
  bytesOfAnswered,
  endResult,
  endResults,
  RowWriter,
} from '../rows/write-rows.ts';
import { mergeResults } from '../selection/merge.ts';
import { select } from '../selection/select.ts';
import type { PartialResult, TermStatistics } from '../selection/selection.ts';
import { needsStatistics, statisticsOf } from '../selection/statistics.ts';
import { topScoreRoundOf } from '../selection/top-score.ts';
import type { TopScoreRound } from '../selection/top-score.ts';
import { returnedFieldsOf } from './returned-fields.ts';
import type { ReturnedFields } from './returned-fields.ts';
import { parseSearch } from './search-request.ts';
import type { SearchRequest } from './search-request.ts';

interface SearchResult extends PartialResult<LoadedHit> {
  /** Whether these are the hits of the reply already. */
  readonly isPage: boolean;
}

/** FT.SEARCH. */
export class SearchQuery implements Query {
  readonly cursor = null;
  readonly #request: SearchRequest;
  readonly #fields: ReturnedFields;

  constructor(definition: IndexDefinition, args: readonly string[]) {
    this.#request = parseSearch(definition, args);
    this.#fields = returnedFieldsOf(definition, this.#request);
  }

  get dialect(): number {
    return this.#request.dialect;
  }

  get timeoutMs(): number | null {
    return this.#request.timeoutMs;
  }

  get needsStatistics(): boolean {
    return needsStatistics(this.#request.selection);
  }

  get topScoreRound(): TopScoreRound | null {
    return topScoreRoundOf(this.#request.selection);
  }

  statistics(shard: ShardContent): Steps<TermStatistics> {
    return statisticsOf(shard.view, this.#request.selection, shard);
  }

  *partial(shard: ShardContent, statistics: TermStatistics | null): Steps<SearchResult> {
    const { valueOf, prefetch, hold, tracer } = shard;
    const inputs = { statistics, valueOf, prefetch, hold, tracer };
    const found = yield* select(shard.view, this.#request.selection, inputs);
    const isPage = shard.isAlone === true;
    const { total, hits } = isPage ? yield* this.#pageOf([found]) : found;
    const loaded = yield* loadHits(hits, this.#fields, shard, new Budget(shard));
    return { total, hits: loaded, isPage };
  }

  *finish(shardResults: readonly ShardResult[], host?: Host): Steps<Answer> {
    const results = shardResults as readonly SearchResult[];
    const { total, hits } = results[0]?.isPage ? results[0] : yield* this.#pageOf(results);
    const budget = new Budget(host);
    const { highlighting } = this.#fields;
    for (const hit of hits) {
      if (highlighting !== undefined) yield* highlighting.apply(hit.row, budget);
      budget.hold(bytesOfHit(hit) + bytesOfAnswered(hit.row, this.#fields));
      if (budget.isDueAfter(1 + hit.row.length)) yield;
    }
    return {
      rowCount: hits.length,
      bytes: budget.bytes,
      write: (reply, start, end) => {
        const page = hits.slice(start, end);
        return reply.protocol === 2
          ? this.#write2(reply, total, page)
          : this.#write3(reply, total, page);
      },
    };
  }

  *#pageOf<Result extends PartialResult>(
    results: readonly Result[],
  ): Steps<PartialResult<Result['hits'][number]>> {
    const { selection, offset } = this.#request;
    const merged = yield* mergeResults<Result['hits'][number]>(selection, [...results]);
    checkRowCount(merged.hits.length);
    return offset === 0 ? merged : { ...merged, hits: merged.hits.slice(offset) };
  }

  /** How many values the reply has for each hit, besides its key. */
  get #optionalParts(): number {
    const { hasContent, withScores, withPayloads, withSortKeys } = this.#request;
    return Number(withScores) + Number(withPayloads) + Number(withSortKeys) + Number(hasContent);
  }

  *#write2(reply: ReplySink, total: number, hits: readonly LoadedHit[]): Steps {
    const { hasContent, withScores, withPayloads, withSortKeys } = this.#request;
    const writer = new RowWriter(reply, this.#fields);
    reply.array(1 + hits.length * (1 + this.#optionalParts));
    reply.integer(total);
    for (const hit of hits) {
      reply.bulk(hit.key);
      if (withScores) reply.double(formatDouble(hit.score));
      if (withPayloads) reply.bulkOrNull(null);
      if (withSortKeys) reply.bulkOrNull(markedSortKey(hit.sortKey));
      if (hasContent) yield* writer.fields(hit.row);
      if (writer.isDue) yield;
    }
  }

  *#write3(reply: ReplySink, total: number, hits: readonly LoadedHit[]): Steps {
    const { hasContent, withScores, withPayloads, withSortKeys } = this.#request;
    const writer = new RowWriter(reply, this.#fields);
    beginResults(reply, hits.length);
    for (const hit of hits) {
      reply.map(2 + this.#optionalParts);
      reply.simple('id');
      reply.bulk(hit.key);
      if (withScores) {
        reply.simple('score');
        reply.double(formatDouble(hit.score));
      }
      if (withPayloads) {
        reply.simple('payload');
        reply.bulkOrNull(null);
      }
      if (withSortKeys) {
        reply.simple('sortkey');
        reply.bulkOrNull(markedSortKey(hit.sortKey));
      }
      if (hasContent) {
        reply.simple('extra_attributes');
        yield* writer.fields(hit.row);
      }
      endResult(reply);
      if (writer.isDue) yield;
    }
    endResults(reply, total);
  }
}

function markedSortKey(sortKey: SortKey | null): string | null {
  if (sortKey === null) return null;
  return typeof sortKey === 'number' ? `#${formatExact(sortKey)}` : `$${sortKey}`;
}
