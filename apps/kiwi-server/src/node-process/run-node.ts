import type { Configuration } from '@kiwi/cluster-config';
import { openWithoutShards } from '@kiwi/data-directory';
import type { Logger } from '@kiwi/kernel';
import type { ProcessWorld } from './process-world.ts';
import { runMember } from './run-member.ts';

/**
 * The process of a machine with one shard. It serves until a signal arrives or the node fails. A
 * node that belongs to a cluster with shards returns, and leaves a directory for a supervisor.
 */
export async function runNode(
  configuration: Configuration,
  logger: Logger,
  world: ProcessWorld,
): Promise<void> {
  await openWithoutShards(configuration, world.disk);
  const process = {
    shard: null,
    nextConfiguration: () => configuration,
    loaded: () => world.reportReady(logger),
  };
  await runMember(process, logger, world);
}
