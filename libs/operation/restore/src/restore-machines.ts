import { join } from 'node:path';
import { machineAt, memberOn } from '@kiwi/cluster-config';
import type { MemberAddress } from '@kiwi/cluster-config';
import {
  createPrivate,
  foundingFile,
  markExtraPorts,
  memberDirectory,
  writeMachineFile,
} from '@kiwi/data-directory';
import { foundingMap, votersOf } from '@kiwi/sharding';
import type { PinnedList } from '@kiwi/sharding';
import { copyDirectory } from './copy-files.ts';
import { NewDataDirectory } from './new-data-directory.ts';
import { restoreGroup } from './restore-group.ts';
import type { Restored, RestoreJob } from './restore-group.ts';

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
      await markExtraPorts(folderOf(id), disk);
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
