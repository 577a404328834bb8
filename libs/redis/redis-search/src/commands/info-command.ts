import { syntaxError } from '@kiwi/commands';
import { sumOf } from '@kiwi/kernel';
import type { SessionCommand } from '@kiwi/redis-server';
import type { ReplySink } from '@kiwi/resp-protocol';
import { describedPairs, describeDefinition } from '@kiwi/search';
import type { IndexFigures } from '../corpus/corpus.ts';
import { serverLimits } from '../limits.ts';
import { namedIndex, reading, searchCommand, unknownIndex } from './search-command.ts';

/** A bigint is an integer, a number a double, and an object a map. */
type Figure = bigint | number | string | null | { readonly [name: string]: Figure };

const mebibyte = 1024 * 1024;

/** Clients expect these figures of the structures of RediSearch, which Kiwi does not have. */
const foreignFigures = {
  num_terms: 0n,
  num_records: 0n,
  inverted_sz_mb: 0,
  vector_index_sz_mb: 0,
  offset_vectors_sz_mb: 0,
  doc_table_size_mb: 0,
  sortable_values_size_mb: 0,
  key_table_size_mb: 0,
  records_per_doc_avg: 0,
  bytes_per_record_avg: 0,
  offsets_per_term_avg: 0,
  offset_bits_per_record_avg: 0,
};

/**
 * Programs make their next key from `num_docs`, so a partial count would overwrite documents. The
 * command therefore waits for the backfill as a query does, unless the client says NOWAIT.
 */
export const infoCommand: SessionCommand = searchCommand(
  {
    ...reading,
    name: 'ft.info',
    categories: ['search'],
    arity: -2,
    since: '1.0.0',
    complexity: 'O(1)',
    syntax: 'index [NOWAIT]',
    tips: ['nondeterministic_output'],
    summary:
      'Describes an index. NOWAIT shows the progress of a backfill instead of waiting for it.',
  },
  function* (request) {
    const { search, call, args } = request;
    const mayWait = args.length === 2;
    if (!mayWait && (args.length > 3 || args[2]?.toUpperCase() !== 'NOWAIT')) throw syntaxError;
    const target = yield* namedIndex(request, unknownIndex);
    const figures = {
      ...figuresOf(yield* search.corpus.figures(call, target, mayWait)),
      cursor_stats: {
        global_total: BigInt(search.openCursors.size),
        index_capacity: BigInt(serverLimits.cursors),
        index_total: BigInt(search.openCursors.countOf(target.stored.name)),
      },
    };
    return (reply) => {
      reply.map(describedPairs(target.definition) + Object.keys(figures).length);
      describeDefinition(target.definition, reply);
      writePairs(reply, figures);
    };
  },
);

function figuresOf(parts: readonly IndexFigures[]): Record<string, Figure> {
  const isComplete = parts.every(({ documents }) => documents !== null);
  const documents = isComplete ? BigInt(sumOf(parts, (part) => part.documents ?? 0)) : null;
  const failures = BigInt(sumOf(parts, (part) => part.failures));
  const last = parts.find(({ lastFailure }) => lastFailure !== null)?.lastFailure;
  return {
    num_docs: documents,
    max_doc_id: documents,
    total_index_memory_sz_mb: sumOf(parts, ({ bytes }) => bytes) / mebibyte,
    ...foreignFigures,
    hash_indexing_failures: failures,
    indexing: isComplete ? 0n : 1n,
    percent_indexed: sumOf(parts, ({ progress }) => progress) / parts.length,
    'Index Errors': {
      'indexing failures': failures,
      'last indexing error': last?.reason ?? 'N/A',
      'last indexing error key': last?.key ?? 'N/A',
      'background indexing status': parts.find(({ fault }) => fault !== null)?.fault ?? 'OK',
    },
  };
}

function writePairs(reply: ReplySink, figures: Readonly<Record<string, Figure>>): void {
  for (const [name, figure] of Object.entries(figures)) {
    reply.simple(name);
    if (typeof figure === 'bigint') reply.integer(figure);
    else if (typeof figure === 'number') reply.double(String(figure));
    else if (typeof figure === 'string' || figure === null) reply.bulkOrNull(figure);
    else {
      reply.map(Object.keys(figure).length);
      writePairs(reply, figure);
    }
  }
}
