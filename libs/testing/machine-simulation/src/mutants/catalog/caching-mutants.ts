import * as caching from '../../scenarios/cases/caching.ts';
import type { Mutant } from '../mutant.ts';

/** Mistakes that leave an outdated value in the cache of a client. */
export const cachingMutants: readonly Mutant[] = [
  {
    name: 'cache-survives-snapshot',
    mistake: 'Clients keep their caches when a snapshot replaces the state.',
    scenario: caching.cachedKeyChangesInSnapshot,
    file: 'libs/redis/redis-server/src/tracking/tracking-table.ts',
    find: 'keysReplaced(): void {\n    this.invalidateAll();',
    replace: 'keysReplaced(): void {',
    also: [
      {
        file: 'libs/redis/redis-server/src/create-server-context.ts',
        find: 'coordinator.onLeaderLost(() => tracking.invalidateAll());',
        replace: '',
      },
    ],
  },
  {
    name: 'cache-survives-lost-proxy',
    mistake: 'A client keeps its cache when the member that tracks its keys is lost.',
    scenario: caching.trackingProcessDies,
    file: 'libs/redis/redis-shards/src/forwarding/session-channels.ts',
    find: 'if (this.session.tracking !== null) this.invalidate(null);',
    replace: '',
  },
  {
    name: 'cache-survives-expiry',
    mistake: 'A key that expires stays in the caches.',
    scenario: caching.cachedKeyExpires,
    file: 'libs/redis/redis-server/src/tracking/tracking-table.ts',
    find: '    this.keyChanged(db, key);\n',
    replace: '',
  },
];
