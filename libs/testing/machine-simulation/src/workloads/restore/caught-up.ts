import { BackupReader, GroupBackups } from '@kiwi/backup';
import type { GroupName } from '@kiwi/backup';
import { KiwiError } from '@kiwi/kernel';
import { allShards, generationOf } from '@kiwi/sharding';
import { decrypted } from '../../backup/key-files.ts';
import type { SimulatedBackupStore } from '../../backup/simulated-backup-store.ts';
import type { Stage } from '../../stage/stage.ts';
import { EventLoop } from '../../time/event-loop.ts';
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
  const timeMs = scheduler.startOfRun + scheduler.now;
  const inUse = allShards(cluster.slots.table.count).map((index) => {
    const parts = cluster.leaderOf(index)?.server?.components;
    const generation = generationOf(parts?.coordinator.node ?? 0);
    return { index, generation, appliedIndex: parts?.raft.status.appliedIndex ?? 0 };
  });
  const isRetired = (group: GroupName) => inUse[group.index]?.generation !== group.generation;
  const end = Math.max(scheduler.now, backupStore.calmAt) + catchUpMs;
  for (; ; await scheduler.sleep(pollMs)) {
    const store = backupStore.copy(random.fork());
    const target = store.attach(new EventLoop(scheduler))(plan.backupTarget);
    const backups = new GroupBackups(await decrypted(target, plan.settings), plan.shards);
    try {
      const times = await Promise.all(
        inUse.map(async (group) => {
          const reader = await readerOf(backups, group);
          if (reader === null) throw behind(`shard ${group.index} has no backup`);
          return gaplessFrom(reader, group.appliedIndex, timeMs);
        }),
      );
      const retired = plan.resharding === null ? [] : (await backups.list()).filter(isRetired);
      for (const group of retired) times.push(await coveredFrom(stage, backups, group));
      return { store, gaplessFromMs: Math.max(...times) };
    } catch (error) {
      if (!(error instanceof Violation) || scheduler.now > end) throw error;
    }
  }
}

/** Returns null if the group has not stored enough for any restore. */
export async function readerOf(
  backups: GroupBackups,
  group: GroupName,
): Promise<BackupReader | null> {
  try {
    return await BackupReader.open(backups.targetOf(group), undefined, group.generation > 0);
  } catch (error) {
    if (error instanceof KiwiError && error.code === 'KIWI_BACKUP_INCOMPLETE') return null;
    throw error;
  }
}

/** A retired group cannot catch up any more, but later moments do without it. */
async function coveredFrom({ cluster, scheduler }: Stage, backups: GroupBackups, group: GroupName) {
  const neededUntilMs = scheduler.startOfRun + cluster.slots.lastOwnedMs(group.index) + pollMs;
  const reader = await readerOf(backups, group);
  try {
    return reader === null
      ? neededUntilMs
      : Math.min(neededUntilMs, gaplessFrom(reader, 0, neededUntilMs));
  } catch (error) {
    if (error instanceof Violation) return neededUntilMs;
    throw error;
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
