import { Backup, shardTarget } from '@kiwi/backup';
import type { openTarget } from '@kiwi/backup';
import type { BackupConfiguration } from '@kiwi/cluster-config';
import { release } from '@kiwi/kernel';
import type { Clock, Logger } from '@kiwi/kernel';
import type { Shard } from '@kiwi/sharding';
import { NodeSource } from './node-source.ts';
import type { BackedUpComponents } from './node-source.ts';

/** The components of the outside world that a backup uses. */
interface BackupWorld {
  readonly clock: Clock;
  readonly env: Parameters<typeof openTarget>[2];
  readonly openTarget: typeof openTarget;
}

/**
 * The configured backup of this node's cluster, or null.
 *
 * @throws ConfigError `KIWI_BACKUP_INVALID`
 */
export function nodeBackup(
  configuration: BackupConfiguration,
  components: BackedUpComponents,
  shard: Shard | null,
  logger: Logger,
  world: BackupWorld,
): Backup | null {
  const { target, intervalMs, keepDays } = configuration;
  if (target === '') return null;
  return new Backup({
    source: new NodeSource(components, world.clock),
    target: shardTarget(
      world.openTarget(target, configuration, world.env),
      shard?.index ?? 0,
      shard?.count ?? 1,
    ),
    intervalMs,
    keepDays,
    release,
    wallClock: world.clock.wallClock,
    monotonicClock: world.clock.now,
    clock: world.clock,
    logger,
  });
}
