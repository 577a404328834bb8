import type { IndexSample } from '../metrics-source.ts';
import { greatest, least, sum } from './metric-definition.ts';
import type { MetricDefinition } from './metric-definition.ts';

const ofIndex = (
  name: string,
  figure: (index: IndexSample) => number,
  help: string,
  withoutNames = sum,
) =>
  ({
    name,
    type: 'gauge',
    help,
    labels: ['index'],
    withoutNames,
    read: ({ indexes = [] }) => indexes.map((index) => [[index.name], figure(index)]),
  }) satisfies MetricDefinition;

/** The search indexes, or their parts in this shard. */
export const indexMetrics: readonly MetricDefinition[] = [
  ofIndex('kiwi_index_documents', ({ documents }) => documents, 'Documents in a search index.'),
  ofIndex('kiwi_index_bytes', ({ bytes }) => bytes, 'Memory of a search index.'),
  ofIndex(
    'kiwi_index_backfill_ratio',
    ({ progress }) => progress,
    'Share of the keys that the backfill of an index has seen. Queries wait until it is 1.',
    least,
  ),
  ofIndex(
    'kiwi_index_pending_keys',
    ({ notedKeys }) => notedKeys,
    'Changed keys that wait to be indexed. A query indexes them first.',
  ),
  ofIndex(
    'kiwi_index_unindexed_documents',
    ({ failures }) => failures,
    'Documents that no query finds, because a value does not fit its field.',
  ),
  ofIndex(
    'kiwi_index_failed',
    ({ state }) => Number(state === 'failed'),
    '1 while an index has failed on this node, so that its queries get an error.',
    greatest,
  ),
];
