import { join } from 'node:path';
import { machineAt, memberOn } from '@kiwi/cluster-config';
import type { MemberAddress } from '@kiwi/cluster-config';
import {
  createPrivate,
  foundingFile,
  markNewDirectory,
  awaitNewPassword,
  memberDirectory,
  writeMachineFile,
} from '@kiwi/data-directory';
import { operationError } from '@kiwi/kernel';
import type { NewMember } from '@kiwi/raft-core';
import { allSlots, foundingMap, intersectionOf, slotsOf, votersOf } from '@kiwi/sharding';
import type { PinnedList, Shard, SlotRanges } from '@kiwi/sharding';
import type { LocatedShard } from './consistent-cut.ts';
import { copyDirectory } from './copy-files.ts';
import type { Defects } from './defects.ts';
import { DigestCheck } from './digest-check.ts';
import { NewDataDirectory } from './new-data-directory.ts';
import type { RestoreWorld } from './restore-world.ts';
import type { KeptLibraries, SlotsIn } from './restored-state.ts';

export interface Restored {
  readonly keys: number;
  /** The time of the newest write, in Unix ms. */
  readonly timeMs: number;
  /** The last log entry. Null when there are several logs. */
  readonly index: number | null;
  readonly clusterId: string;
  /** The databases whose keys are all in shard 0 of the new cluster. */
  readonly pinnedDatabases: PinnedList;
  /** What the data lack of a followed Redis. The new cluster follows none, so it will not tell. */
  readonly loss: string | null;
}

/** The shards to restore, and what the new ones have in common. */
export interface RestoreJob {
  readonly shards: readonly LocatedShard[];
  readonly world: RestoreWorld;
  /** See `RestoreOptions`. */
  readonly memoryBytes: number | null;
  /** The databases that the new cluster pins. Null: those of the backup. */
  readonly pinnedDatabases: PinnedList | null;
  /** Whether each new shard takes over from the old one with its number. */
  readonly supersedes?: boolean;
  /** Each shard is compared when it is first loaded. */
  readonly digests: Map<LocatedShard, DigestCheck>;
  readonly defects: Defects;
  /** The mark of the new cluster's feeds. The new shard 0 sets it for all shards. */
  feedMark?: number;
  /** The functions of shard 0, which it sets likewise. */
  libraries?: KeptLibraries;
}

/**
 * Creates the data directory of one Raft group from the shards of a backup that have its keys.
 * @param pinnedBefore the pinned databases of the new shard 0, which decides for the later ones
 */
export async function restoreGroup(
  job: RestoreJob,
  target: Shard,
  path: string,
  members: readonly NewMember[],
  pinnedBefore: PinnedList = [],
): Promise<Restored> {
  const count = job.shards.length;
  const [first, ...others] = sourcesOf(job, target) as [LocatedShard, ...LocatedShard[]];
  // Two states are open while slots are copied.
  const memoryBytes =
    job.memoryBytes === null ? null : job.memoryBytes / (others.length === 0 ? 1 : 2);
  const old = job.supersedes && job.shards.find(({ log }) => log.group.index === target.index);
  const superseded = old ? old.log.source.clusterId : undefined;
  const directory = await NewDataDirectory.create(path, job.world, superseded);
  try {
    // Functions are the same in all shards, and users and indexes stay in shard 0.
    const { state, files, owned } = await load(
      job,
      first,
      directory.checkpointDirectory,
      memoryBytes,
    );
    state.alignLibraries((job.libraries ??= state.libraries));
    let { timeMs, loss, feeds } = state;
    const pinnedDatabases =
      target.index > 0 ? pinnedBefore : (job.pinnedDatabases ?? state.pinnedDatabases);
    state.pinnedDatabases = pinnedDatabases;
    const slots = slotsIn(target, pinnedDatabases);
    await state.keepSlots(inBoth(owned, slots));
    for (const shard of others) {
      const folder = join(directory.unfinished, `shard-${shard.log.group.index}`);
      const other = await load(job, shard, folder, memoryBytes);
      await state.copySlots(other.state, inBoth(other.owned, slots));
      timeMs = Math.max(timeMs, other.state.timeMs);
      loss ??= other.state.loss;
      feeds = [...feeds, ...other.state.feeds];
      await other.files.close();
      await job.world.disk.removeAll(folder);
    }
    for (const { strays } of job.shards) state.applyRequeues(strays, slots);
    job.feedMark ??= state.newFeedMark(job.world.random.bytes(4).readUInt32LE());
    state.restartFeeds(feeds, target, job.world.clock.wallClock(), job.feedMark);
    const { clusterId } = directory;
    const snapshot = await state.saveFor(clusterId, members, target.index);
    await files.close();
    await directory.finish(snapshot);
    const index = count === 1 ? state.index : null;
    return { keys: state.keys, timeMs, index, clusterId, pinnedDatabases, loss };
  } catch (error) {
    await directory.abandon();
    throw error;
  }
}

/** The shards of the backup that may have keys of a new shard. The first gives the other state. */
function sourcesOf({ shards, pinnedDatabases }: RestoreJob, target: Shard): LocatedShard[] {
  const bySlot = shards.filter(({ slots }) => intersectionOf(slots, [slotsOf(target)]).length > 0);
  const first = shards.slice(0, 1);
  // A newly pinned database is in all shards, and one that is no longer pinned is in shard 0.
  if (target.index > 0) return [...new Set([...bySlot, ...(pinnedDatabases ? first : [])])];
  return [...new Set([...first, ...(pinnedDatabases ? shards : bySlot)])];
}

function slotsIn(target: Shard, pinned: PinnedList): SlotsIn {
  return withPinned(target.index, [slotsOf(target)], pinned);
}

function withPinned(index: number, slots: SlotRanges, pinned: PinnedList): SlotsIn {
  const ofPinned = index === 0 ? allSlots : [];
  return (db) => (pinned.includes(db) ? ofPinned : slots);
}

function inBoth(one: SlotsIn, other: SlotsIn): SlotsIn {
  return (db) => intersectionOf(one(db), other(db));
}

/** The keys outside `owned` are staged, or have left and are not dropped yet. */
async function load(
  job: RestoreJob,
  shard: LocatedShard,
  directory: string,
  memoryBytes: number | null,
) {
  const { log, route, slots } = shard;
  const isFirst = !job.digests.has(shard);
  const { state, files } = await log.load(route, directory, memoryBytes, (empty) => {
    if (job.digests.has(shard)) return;
    empty.digests = new DigestCheck();
    job.digests.set(shard, empty.digests);
    const newest = log.source.progress?.digest;
    if (newest !== undefined) empty.digests.expect(newest);
  });
  const [found, expected] = [state.slotState, shard.state].map(({ epoch, strays }) =>
    [epoch, strays.length].join(),
  );
  try {
    if (found !== expected) {
      const name = `The log of shard ${log.group.index}`;
      throw operationError(`${name} changes its slots in a way that this restore cannot follow.`);
    }
    if (isFirst) job.defects.report(job.digests.get(shard)?.differences(log.name) ?? []);
  } catch (error) {
    await files.close();
    throw error;
  }
  state.forgetMoves();
  return { state, files, owned: withPinned(log.group.index, slots, state.pinnedDatabases) };
}

/** A new cluster with shards. */
export interface NewCluster {
  readonly machines: readonly MemberAddress[];
  /** A standalone machine uses the data directory itself. Others use a folder in it. */
  readonly isStandalone: boolean;
  readonly shards: number;
  readonly replicas: number;
}

/** Creates the data directories of all machines, each with the shards that it is to have. */
export async function restoreMachines(
  job: RestoreJob,
  path: string,
  cluster: NewCluster,
): Promise<Restored> {
  const directory = await NewDataDirectory.create(path, job.world);
  const { disk } = job.world;
  const folderOf = (id: number) =>
    join(directory.unfinished, cluster.isStandalone ? '' : `node-${id}`);
  const machines = cluster.machines.map((one) => machineAt(one)).sort((a, b) => a.id - b.id);
  const map = foundingMap(machines, cluster.shards, cluster.replicas);
  const total = { keys: 0, timeMs: 0, index: null, clusterId: '', loss: null as string | null };
  let pinnedDatabases: PinnedList = [];
  try {
    for (const { id } of machines) {
      await createPrivate(disk, folderOf(id));
      await markNewDirectory(folderOf(id), disk);
      await awaitNewPassword(folderOf(id), disk);
    }
    for (const [index, record] of map.shards.entries()) {
      const voters = machines.filter(({ id }) => votersOf(record).includes(id));
      const members = voters.map((one) => ({
        id: String(one.id),
        address: memberOn(one, index).address,
      }));
      const [original = '', ...copies] = voters.map(({ id }) =>
        memberDirectory(folderOf(id), index, id),
      );
      const target = { index, count: cluster.shards };
      const restored = await restoreGroup(job, target, original, members, pinnedDatabases);
      for (const copy of copies) await copyDirectory(disk, original, copy);
      if (index === 0) pinnedDatabases = restored.pinnedDatabases;
      total.keys += restored.keys;
      total.timeMs = Math.max(total.timeMs, restored.timeMs);
      total.loss ??= restored.loss;
      total.clusterId ||= restored.clusterId;
    }
    for (const { id } of machines) {
      await writeMachineFile(
        folderOf(id),
        { ...foundingFile(id, { ...map, clusterId: total.clusterId }), pinnedDatabases },
        disk,
      );
    }
    await directory.moveIntoPlace(await disk.list(directory.unfinished));
    return { ...total, pinnedDatabases };
  } catch (error) {
    await directory.abandon();
    throw error;
  }
}
