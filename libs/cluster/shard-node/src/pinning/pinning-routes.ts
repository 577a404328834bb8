import { ClusterError } from '@kiwi/admin-api';
import type { AdminResponse, AdminRoute } from '@kiwi/admin-api';
import { parsePinned } from '@kiwi/sharding';
import type { PinnedList } from '@kiwi/sharding';
import type { ClusterPinning } from './cluster-pinning.ts';

/** The HTTP routes for pinned databases, with or without shards. */
export function pinningRoutes(
  pinning: Pick<ClusterPinning, 'read' | 'change'>,
): readonly AdminRoute[] {
  const change = (path: string, isPinned: boolean, summary: string): AdminRoute => ({
    method: 'POST',
    path,
    purpose: 'change',
    summary: `${summary} With several shards in use, it must be empty. Body: {"database": 1}.`,
    handle: async ({ body }) =>
      answer(await pinning.change({ database: databaseIn(body), isPinned })),
  });
  return [
    {
      method: 'GET',
      path: '/cluster/pinned',
      purpose: 'read',
      summary: 'The databases whose keys all stay in shard 0.',
      handle: async () => answer((await pinning.read()).databases),
    },
    change('/cluster/pin', true, 'Keeps all keys of a database in shard 0.'),
    change('/cluster/unpin', false, 'Spreads the keys of a database over all shards.'),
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
