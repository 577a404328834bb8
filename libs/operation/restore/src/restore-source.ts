import { stat } from 'node:fs/promises';
import { join } from 'node:path';
import { BackupReader, openTarget, readShardCount, shardTarget } from '@kiwi/backup';
import type { StoreAccess } from '@kiwi/backup';
import { dataFiles, memberDirectory, readMachineFile, storedMemberIds } from '@kiwi/data-directory';
import type { MachineFile } from '@kiwi/data-directory';
import { operationError } from '@kiwi/kernel';
import { allShards, votersOf } from '@kiwi/sharding';
import { NodeDataReader } from './node-data-reader.ts';

/** Where the data of a restore come from. */
export type RestoreSource = Pick<
  BackupReader,
  'clusterId' | 'catalog' | 'progress' | 'plan' | 'entries' | 'entriesOf' | 'fetchCheckpoint'
> & {
  /** What the result may lack, for the user. */
  readonly remark?: string;
  close?(): Promise<void>;
};

/** Opens a backup, or the data directory of a stopped node. Returns a source for each shard. */
export async function openSources(text: string, access: StoreAccess): Promise<RestoreSource[]> {
  const isThere = (path: string) =>
    stat(path).then(
      (found) => found.isDirectory(),
      () => false,
    );
  if (
    (await isThere(join(text, dataFiles.checkpoint))) &&
    (await isThere(join(text, dataFiles.log)))
  ) {
    return [await NodeDataReader.open(text)];
  }
  const machine = await readMachineFile(text);
  if (machine !== null) return openMachine(text, machine);
  const target = openTarget(text, access, process.env);
  const count = (await readShardCount(target)) ?? 1;
  return Promise.all(allShards(count).map((i) => BackupReader.open(shardTarget(target, i, count))));
}

async function openMachine(
  directory: string,
  { machine, map }: MachineFile,
): Promise<RestoreSource[]> {
  const missing = map.shards.findIndex((record) => !votersOf(record).includes(machine));
  if (missing >= 0) {
    throw operationError(`${directory} has no copy of shard ${missing}. Restore a backup instead.`);
  }
  return Promise.all(
    map.shards.map(async (_, shard) => {
      const id = Math.max(...(await storedMemberIds(directory, shard)));
      return NodeDataReader.open(memberDirectory(directory, shard, id));
    }),
  );
}
