import type { RestoreSource } from '../restore-source.ts';
import { realRestoreWorld } from '../restore-world.ts';
import { StoredCluster } from '../stored-cluster.ts';

/** A cluster that has kept the shards with which it was founded. */
export function clusterOf(sources: readonly RestoreSource[]): StoredCluster {
  return new StoredCluster(
    {
      foundingCount: sources.length,
      groups: sources.map((_, index) => ({ index, generation: 0 })),
      open: async ({ index }) => sources[index] as RestoreSource,
    },
    { world: realRestoreWorld, memoryBytes: null, directory: null, onProgress: () => undefined },
  );
}
