import { join } from 'node:path';
import { CheckpointStorage } from '@kiwi/checkpoint-storage';
import { release } from '@kiwi/kernel';
import type { NewMember } from '@kiwi/raft-core';
import { shardOfSlot, slotsOf } from '@kiwi/sharding';
import type { Shard } from '@kiwi/sharding';
import type { LocatedShard } from './locate-shards.ts';
import { NewDataDirectory } from './new-data-directory.ts';
import type { RestoreWorld } from './restore-world.ts';
import { RestoredState } from './restored-state.ts';
import { formatTime } from './time-text.ts';

export interface Restored {
  readonly keys: number;
  /** The time of the newest write, in Unix ms. */
  readonly timeMs: number;
  /** The last log entry. Null when there are several logs. */
  readonly index: number | null;
  readonly clusterId: string;
  /** What the data lack of a followed Redis. The new cluster follows none, so it will not tell. */
  readonly loss: string | null;
}

/** The shards to restore, and a listener for the progress. */
export interface RestoreJob {
  readonly shards: readonly LocatedShard[];
  readonly world: RestoreWorld;
  /** See `RestoreOptions`. */
  readonly memoryBytes: number | null;
  onProgress(text: string): void;
}

/** Creates the data directory of one Raft group from the shards of a backup that have its slots. */
export async function restoreGroup(
  job: RestoreJob,
  target: Shard,
  path: string,
  members: readonly NewMember[],
): Promise<Restored> {
  const count = job.shards.length;
  const slots = slotsOf(target);
  const first = shardOfSlot(slots.first, count);
  const last = shardOfSlot(slots.last, count);
  // Two states are open while slots are copied.
  const memoryBytes = job.memoryBytes === null ? null : job.memoryBytes / (first === last ? 1 : 2);
  const directory = await NewDataDirectory.create(path, job.world);
  try {
    // Functions are the same in all shards, and the users of shard 0 stay in shard 0.
    const { state, files } = await load(
      { ...job, memoryBytes },
      first,
      directory.checkpointDirectory,
    );
    let { timeMs, loss } = state;
    await state.keepSlots(slots);
    for (let shard = first + 1; shard <= last; shard++) {
      const folder = join(directory.unfinished, `shard-${shard}`);
      const other = await load({ ...job, memoryBytes }, shard, folder);
      await state.copySlots(other.state, slots);
      timeMs = Math.max(timeMs, other.state.timeMs);
      loss ??= other.state.loss;
      await other.files.close();
      await job.world.disk.removeAll(folder);
    }
    const { clusterId } = directory;
    const snapshot = await state.saveFor(clusterId, members);
    await files.close();
    await directory.finish(snapshot);
    return { keys: state.keys, timeMs, index: count === 1 ? state.index : null, clusterId, loss };
  } catch (error) {
    await directory.abandon();
    throw error;
  }
}

async function load(job: RestoreJob, index: number, directory: string) {
  const { source, route } = job.shards[index] as LocatedShard;
  const count = job.shards.length;
  const prefix = count === 1 ? '' : `shard ${index}, `;
  let bytes = 0;
  await source.fetchCheckpoint(route.checkpoint, directory, (more) => {
    bytes += more;
    job.onProgress(`${prefix}checkpoint: ${Math.round(bytes / 1024 / 1024)} MiB`);
  });
  const { disk, clock } = job.world;
  const files = await CheckpointStorage.open({ directory, fileSystem: disk, clock, release });
  const shard = count === 1 ? null : { index, count };
  const state = new RestoredState(files, shard, job.world, job.memoryBytes);
  await state.replay(source, route, () =>
    job.onProgress(`${prefix}log: up to ${formatTime(state.timeMs)}`),
  );
  return { state, files };
}
