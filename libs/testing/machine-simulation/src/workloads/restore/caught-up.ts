import { BackupReader, shardTarget } from '@kiwi/backup';
import { KiwiError } from '@kiwi/kernel';
import { allShards } from '@kiwi/sharding';
import type { SimulatedBackupStore } from '../../backup/simulated-backup-store.ts';
import type { Stage } from '../../stage/stage.ts';
import { EventLoop } from '../../time/event-loop.ts';
import { startOfRun } from '../../time/machine-clock.ts';
import { Violation } from '../../violation.ts';

/** After failures, a backup waits a minute before the next checkpoint, and one between attempts. */
const catchUpMs = 140_000;
const pollMs = 500;

export interface CompleteBackup {
  readonly store: SimulatedBackupStore;
  /** From this time of the cluster's clock on, the log of no shard has a gap. In Unix ms. */
  readonly gaplessFromMs: number;
}

/**
 * Waits until the backup has everything that the cluster has applied by now, and returns a copy of
 * it. Every shard must have a leader.
 *
 * @throws Violation when that takes too long although the store works
 */
export async function untilBackupCatchesUp(stage: Stage): Promise<CompleteBackup> {
  const { scheduler, backupStore, cluster, plan, random } = stage;
  const timeMs = startOfRun + scheduler.now;
  const indexes = allShards(plan.shards).map(
    (shard) => cluster.leaderOf(shard)?.server?.components.raft.status.appliedIndex ?? 0,
  );
  const end = Math.max(scheduler.now, backupStore.calmAt) + catchUpMs;
  for (; ; await scheduler.sleep(pollMs)) {
    const store = backupStore.copy(random.fork());
    const target = store.attach(new EventLoop(scheduler))(plan.backupTarget);
    try {
      const times = await Promise.all(
        indexes.map(async (index, shard) => {
          const reader = await BackupReader.open(shardTarget(target, shard, plan.shards));
          return gaplessFrom(reader, index, timeMs);
        }),
      );
      return { store, gaplessFromMs: Math.max(...times) };
    } catch (error) {
      const isEmpty = error instanceof KiwiError && error.code === 'KIWI_BACKUP_INCOMPLETE';
      if (!isEmpty && !(error instanceof Violation)) throw error;
      if (scheduler.now > end) throw isEmpty ? behind(error.message) : error;
    }
  }
}

/** @throws Violation if the backup is not complete up to this entry and this time */
function gaplessFrom(reader: BackupReader, index: number, timeMs: number): number {
  const { catalog, progress, target } = reader;
  if (progress === null || progress.index < index || progress.timeMs < timeMs) {
    throw behind(`${target.name} has the progress ${JSON.stringify(progress)}, not ${index}`);
  }
  const lastIndex = Math.max(progress.index, ...catalog.log.map((piece) => piece.lastIndex));
  const first = catalog.checkpoints.find((checkpoint) => {
    const reached = reader.plan((one) => one === checkpoint)?.log.at(-1)?.lastIndex;
    return (reached ?? checkpoint.index) >= lastIndex;
  });
  if (first !== undefined) return first.timeMs;
  throw behind(`in ${target.name}, the log of no checkpoint reaches entry ${lastIndex}`);
}

function behind(evidence: string): Violation {
  return new Violation('backup catches up', `after ${catchUpMs} ms, ${evidence}`);
}
