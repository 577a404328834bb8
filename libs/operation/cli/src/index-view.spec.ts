import { expect, it } from '@jest/globals';
import type { ClusterView, IndexState } from '@kiwi/admin-api/health';
import { indexTable } from './index-view.ts';

/** A shard whose first member leads. */
function shard(...parts: readonly Partial<IndexState>[]): ClusterView {
  const ready = { name: 'users', state: 'ready', backfill_ratio: 1, fault: null };
  const sizes = { documents: 10, unindexed_documents: 1, bytes: 2 ** 20 };
  const members = parts.map((part, i) => ({
    member: { node_id: i + 1, address: `a:${i + 1}`, is_leader: i === 0 },
    status: { indexes: [{ ...ready, ...sizes, ...part }] },
  }));
  return { status: { leader_id: 1 }, members } as unknown as ClusterView;
}

const building = { state: 'building', backfill_ratio: 0.5, documents: 5 };

it.each([
  [
    'adds up one member of each shard',
    [shard({}, { documents: 9 }), shard({})],
    'ready|20|2|2.0 MiB',
  ],
  ['counts a finished member', [shard(building, {})], 'building, 50 %|10|1|1.0 MiB'],
  ['names a failure', [shard({}, { state: 'failed' }, building)], 'failed at a:2|10|1|1.0 MiB'],
  ['admits that a shard is missing', [shard({}), null], 'ready|≥ 10|≥ 1|≥ 1.0 MiB'],
])('the table of indexes %s', (_, shards, row) => {
  expect(indexTable(shards)?.split('\n')[1]?.trim().replaceAll(/ {2,}/g, '|')).toBe(`users|${row}`);
});
