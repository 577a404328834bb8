import { join } from 'node:path';
import { BackupReader, readShardCount, shardTarget } from '@kiwi/backup';
import type { StoreAccess, StoredCheckpoint } from '@kiwi/backup';
import { decodeCheckpointMeta } from '@kiwi/checkpoint';
import type { CheckpointMeta } from '@kiwi/checkpoint';
import { isManifestName, metaOfManifest } from '@kiwi/checkpoint-storage';
import { dataFiles, memberDirectory, readMachineFile, storedMemberIds } from '@kiwi/data-directory';
import type { MachineFile } from '@kiwi/data-directory';
import { operationError } from '@kiwi/kernel';
import { allShards, votersOf } from '@kiwi/sharding';
import { NodeDataReader } from './node-data-reader.ts';
import type { RestoreWorld } from './restore-world.ts';

/** Where the data of a restore come from. */
export type RestoreSource = Pick<
  BackupReader,
  | 'clusterId'
  | 'catalog'
  | 'progress'
  | 'plan'
  | 'entries'
  | 'entriesOf'
  | 'fetchCheckpoint'
  | 'checkpointFile'
> & {
  /** What the result may lack, for the user. */
  readonly remark?: string;
  close?(): Promise<void>;
};

/** What a checkpoint knows of the writes before it. A data directory may have none yet. */
export async function writesBefore(
  source: RestoreSource,
  checkpoint: StoredCheckpoint,
): Promise<Pick<CheckpointMeta, 'origins' | 'receipts'>> {
  const manifest = await source.checkpointFile(checkpoint, isManifestName);
  return manifest === null
    ? { origins: [], receipts: null }
    : decodeCheckpointMeta(metaOfManifest(manifest));
}

/** Opens a backup, or the data directory of a stopped node. Returns a source for each shard. */
export async function openSources(
  text: string,
  access: StoreAccess,
  world: RestoreWorld,
): Promise<RestoreSource[]> {
  const hasFolder = (name: string) =>
    world.disk.status(join(text, name)).then(
      ({ isFile }) => !isFile,
      () => false,
    );
  if ((await hasFolder(dataFiles.checkpoint)) && (await hasFolder(dataFiles.log))) {
    return [await NodeDataReader.open(text, world)];
  }
  const machine = await readMachineFile(text, world.disk);
  if (machine !== null) return openMachine(text, machine, world);
  const target = world.openBackupTarget(text, access, process.env);
  const count = (await readShardCount(target)) ?? 1;
  return Promise.all(
    allShards(count).map((i) => BackupReader.open(shardTarget(target, i, count), world)),
  );
}

async function openMachine(
  directory: string,
  { machine, map }: MachineFile,
  world: RestoreWorld,
): Promise<RestoreSource[]> {
  const missing = map.shards.findIndex((record) => !votersOf(record).includes(machine));
  if (missing >= 0) {
    throw operationError(`${directory} has no copy of shard ${missing}. Restore a backup instead.`);
  }
  return Promise.all(
    map.shards.map(async (_, shard) => {
      const id = Math.max(...(await storedMemberIds(directory, shard, world.disk)));
      return NodeDataReader.open(memberDirectory(directory, shard, id), world);
    }),
  );
}
