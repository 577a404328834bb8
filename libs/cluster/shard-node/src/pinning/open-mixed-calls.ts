import { resolve } from 'node:path';
import type { Configuration } from '@kiwi/cluster-config';
import { dataFiles, readText } from '@kiwi/data-directory';
import type { Disk } from '@kiwi/data-directory';
import type { Clock, Logger } from '@kiwi/kernel';
import { MixedCalls } from '@kiwi/redis-shards';
import type { Shard } from '@kiwi/sharding';

interface CountingNode {
  readonly configuration: Pick<Configuration, 'machineDirectory'>;
  readonly world: { readonly disk: Disk; readonly clock: Clock };
  /** Null without shards. */
  readonly shard: Shard | null;
  readonly logger: Logger;
}

/**
 * Goes on with the counts of the last start. They belong to the machine, so they outlast the
 * restart that gives it more processes. Those of the shards from 1 on have nothing to count.
 */
export async function openMixedCalls(node: CountingNode): Promise<MixedCalls | null> {
  const { configuration, world, shard, logger } = node;
  if (shard !== null && shard.index > 0) return null;
  const path = resolve(configuration.machineDirectory, dataFiles.mixedCalls);
  return new MixedCalls({
    hasOneShard: () => shard === null || shard.count === 1,
    wallClock: world.clock.wallClock,
    saved: await readText(world.disk, path),
    save: (text) => world.disk.replaceFile(path, text),
    logger,
  });
}
