import { Backup, openTarget, shardTarget } from '@kiwi/backup';
import type { BackupConfiguration } from '@kiwi/cluster-config';
import { release } from '@kiwi/kernel';
import type { Logger } from '@kiwi/kernel';
import type { Shard } from '@kiwi/sharding';
import { NodeSource } from './node-source.ts';

/**
 * The configured backup of this node's cluster, or null.
 *
 * @throws ConfigError `KIWI_BACKUP_INVALID`
 */
export function nodeBackup(
  configuration: BackupConfiguration,
  parts: ConstructorParameters<typeof NodeSource>[0],
  shard: Shard | null,
  logger: Logger,
): Backup | null {
  const { target, intervalMs, keepDays } = configuration;
  if (target === '') return null;
  return new Backup({
    source: new NodeSource(parts),
    target: shardTarget(
      openTarget(target, configuration, process.env),
      shard?.index ?? 0,
      shard?.count ?? 1,
    ),
    intervalMs,
    keepDays,
    release,
    wallClock: Date.now,
    logger,
  });
}
