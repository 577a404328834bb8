import { lastPieces } from '@kiwi/backup';
import type { LocatedShard } from './consistent-cut.ts';
import { findCommands, isDestructive } from './find-commands.ts';
import type { FoundCommand } from './find-commands.ts';
import type { BackupMoment } from './locate-shards.ts';
import { withMoment } from './locate-shards.ts';

const deletionsMax = 20;
/** The search for deletions begins this long before the checkpoint, which may be seconds old. */
const deletionsSinceMs = 3_600_000;

/** What a restore would take from one shard of a backup. Times are in Unix ms. */
export interface ShardPlan {
  readonly clusterId: string;
  /** What precedes the positions of its commands, such as `2`. Null if there is only one log. */
  readonly shard: string | null;
  /** The data directory that has it. It is missing for a backup. */
  readonly directory?: string;
  /** The earliest moment that the backup has. */
  readonly beginMs: number;
  readonly checkpointMs: number;
  /** The end of the log after the checkpoint, up to a few hours after the moment, or null. */
  readonly logEndMs: number | null;
  /** The result would have all writes up to this time. It is Infinity if no time was checked. */
  readonly completeMs: number;
  /** The first command that would be undone, if the point names one. */
  readonly undone: FoundCommand | null;
  /** The first 20 large deletions after `deletionsSinceMs`. */
  readonly deletions: readonly FoundCommand[];
  readonly deletionsSinceMs: number;
}

/**
 * Says for each shard what `restoreBackup` would restore. It leaves no file, but needs temporary
 * ones if slots have moved since the checkpoint.
 */
export function planRestore(moment: BackupMoment): Promise<ShardPlan[]> {
  return withMoment(moment, null, async (shards) => {
    const plans: ShardPlan[] = [];
    for (const shard of shards) plans.push(await planOf(shard));
    return plans;
  });
}

async function planOf({ log: shard, route }: LocatedShard): Promise<ShardPlan> {
  const { source } = shard;
  const { checkpoint, log, command, completeMs } = route;
  // A group that was founded later begins without data, and such a checkpoint has no time.
  const foundedMs = shard.group.generation === 0 ? 0 : ((await source.log.first())?.timeMs ?? 0);
  const sinceMs = (checkpoint.timeMs || foundedMs) - deletionsSinceMs;
  const recent = await lastPieces(source.log, checkpoint.index, ({ timeMs }) => timeMs >= sinceMs);
  const earlier = recent.filter(({ lastIndex }) => lastIndex <= checkpoint.index);
  const deletions: FoundCommand[] = [];
  for await (const found of findCommands(source, [...earlier, ...log], isDestructive)) {
    if (await shard.wasTurnedBack(found)) continue;
    if (deletions.push(found) === deletionsMax) break;
  }
  return {
    clusterId: source.clusterId,
    shard: shard.name,
    ...(source.node && { directory: source.node.directory }),
    beginMs: source.checkpoints[0]?.timeMs || foundedMs,
    checkpointMs: checkpoint.timeMs || foundedMs,
    logEndMs: log.at(-1)?.timeMs ?? null,
    completeMs,
    undone: command,
    deletions,
    deletionsSinceMs: sinceMs,
  };
}
