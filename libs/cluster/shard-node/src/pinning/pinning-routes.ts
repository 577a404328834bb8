import { ClusterError } from '@kiwi/admin-api';
import type { AdminResponse, AdminRoute } from '@kiwi/admin-api';
import { parsePinned } from '@kiwi/sharding';
import type { PinnedList } from '@kiwi/sharding';
import type { ClusterPinning } from './cluster-pinning.ts';

/** The HTTP routes for pinned databases, with or without shards. */
export function pinningRoutes(
  pinning: Pick<ClusterPinning, 'read' | 'change'>,
): readonly AdminRoute[] {
  const change = async (body: unknown, isPinned: boolean) =>
    answer(await pinning.change({ database: databaseIn(body), isPinned }));
  return [
    {
      method: 'GET',
      path: '/cluster/pinned',
      purpose: 'read',
      summary: 'The databases whose keys all stay in shard 0.',
      handle: async () => answer((await pinning.read()).databases),
    },
    {
      method: 'POST',
      path: '/cluster/pin',
      purpose: 'change',
      summary:
        'Keeps a database in shard 0: {"database": 1}. With several shards, it must be empty.',
      handle: ({ body }) => change(body, true),
    },
    {
      method: 'POST',
      path: '/cluster/unpin',
      purpose: 'change',
      summary:
        'Spreads a database over all shards: {"database": 1}. With several, it must be empty.',
      handle: ({ body }) => change(body, false),
    },
  ];
}

function databaseIn(body: unknown): number {
  const { database } = (body ?? {}) as { database?: unknown };
  if (typeof database === 'number' && parsePinned([String(database)]) !== null) return database;
  throw new ClusterError('invalid_request', '"database" must be a number from 0 to 15');
}

function answer(pinned_databases: PinnedList): AdminResponse {
  const body = JSON.stringify({ pinned_databases });
  return { headers: { 'content-type': 'application/json' }, body };
}
