import { findCommands, isDestructive } from './find-commands.ts';
import type { FoundCommand } from './find-commands.ts';
import type { BackupMoment, LocatedShard } from './locate-shards.ts';
import { withMoment } from './locate-shards.ts';

const deletionsMax = 20;
/** The search for deletions begins this long before the checkpoint, which may be seconds old. */
const deletionsSinceMs = 3_600_000;

/** What a restore would take from one shard of a backup. Times are in Unix ms. */
export interface ShardPlan {
  readonly clusterId: string;
  /** The earliest moment that the backup has. */
  readonly beginMs: number;
  readonly checkpointMs: number;
  /** The end of the log that follows the checkpoint, or null if none is needed. */
  readonly logEndMs: number | null;
  /** The result would have all writes up to this time. It is Infinity if no time was checked. */
  readonly completeMs: number;
  /** The first command that would be undone, if the point names one. */
  readonly undone: FoundCommand | null;
  /** The first 20 large deletions after `deletionsSinceMs`. */
  readonly deletions: readonly FoundCommand[];
  readonly deletionsSinceMs: number;
}

/** Says for each shard what `restoreBackup` would restore. It writes nothing. */
export function planRestore(moment: BackupMoment): Promise<ShardPlan[]> {
  return withMoment(moment, async (shards) => {
    const plans: ShardPlan[] = [];
    for (const shard of shards) plans.push(await planOf(shard));
    return plans;
  });
}

async function planOf({ source, route }: LocatedShard): Promise<ShardPlan> {
  const { checkpoint, log, command, completeMs } = route;
  const sinceMs = checkpoint.timeMs - deletionsSinceMs;
  const earlier = source.catalog.log.filter(
    ({ lastIndex, timeMs }) => lastIndex <= checkpoint.index && timeMs >= sinceMs,
  );
  const deletions: FoundCommand[] = [];
  for await (const found of findCommands(source, [...earlier, ...log], isDestructive)) {
    if (deletions.push(found) === deletionsMax) break;
  }
  return {
    clusterId: source.clusterId,
    beginMs: source.catalog.checkpoints[0]?.timeMs ?? 0,
    checkpointMs: checkpoint.timeMs,
    logEndMs: log.at(-1)?.timeMs ?? null,
    completeMs,
    undone: command,
    deletions,
    deletionsSinceMs: sinceMs,
  };
}
