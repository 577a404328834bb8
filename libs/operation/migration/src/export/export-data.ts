import { stat } from 'node:fs/promises';
import { decodeCheckpointMeta } from '@kiwi/checkpoint';
import { copyCheckpoint } from '@kiwi/data-directory';
import { operationError } from '@kiwi/kernel';
import { hostAndPort, RedisClient } from '@kiwi/redis-client';
import type { ServerAddress } from '@kiwi/redis-client';
import { downloadRdb } from './download-rdb.ts';
import { writeRdbFile } from './write-rdb-file.ts';
import type { WrittenFile } from './write-rdb-file.ts';

export interface ExportOptions {
  /** A node on this machine. With shards, it may be any node of the cluster. */
  readonly source: ServerAddress;
  readonly file: string;
  /** The node's data directory, if it has another name here than for the node. */
  readonly dataDirectory?: string | undefined;
  /** Keeps all state of streams. A stream with features of Redis 8 then needs Redis 8.8. */
  readonly hasWholeStreams?: boolean | undefined;
  /** The export calls it when it is connected, and stops when it resolves with a reason. */
  readonly stopSignal?: () => Promise<string>;
  /** The export calls it often, with the number of keys that it has written. */
  readonly onProgress?: (keys: number) => void;
}

export interface ExportResult extends Omit<WrittenFile, 'index'> {
  /** The last log entry that the file includes. It is absent with shards, which share no log. */
  readonly index?: number;
}

const onlyOneShard =
  'A cluster with shards exports streams only as Redis 7 holds them, except through the port of ' +
  'shard 0 while no other is in use. Copy single streams with DUMP and RESTORE.';

/** Writes all data of a running Kiwi to an RDB file. The file appears when it is complete. */
export async function exportData(options: ExportOptions): Promise<ExportResult> {
  const { source, file, hasWholeStreams = false } = options;
  using client = await RedisClient.connect(source);
  let stoppedBy: string | null = null;
  void options.stopSignal?.().then((reason) => (stoppedBy = reason));
  const onKeys = (keys: number): void => {
    options.onProgress?.(keys);
    if (stoppedBy !== null) throw operationError(`Stopped by ${stoppedBy}. No file was written.`);
  };
  const raft = await client.info('raft');
  const hasShards = raft.includes('raft_num_shards:');
  if (hasShards && !hasWholeStreams) return await downloadRdb(source, file, onKeys);
  if (hasShards && !(/^raft_num_shards:1\b/m.test(raft) && /^raft_shard:0\b/m.test(raft))) {
    throw operationError(onlyOneShard);
  }
  const { checkpoint, remove } = await copyCheckpoint(await saveCheckpoint(client, options));
  try {
    const { slots = null } = checkpoint.current
      ? decodeCheckpointMeta(checkpoint.current.meta)
      : {};
    if (slots !== null && slots.count > 1) throw operationError(onlyOneShard);
    return await writeRdbFile(checkpoint, file, onKeys, undefined, hasWholeStreams);
  } finally {
    await remove();
  }
}

/** Lets the node save what is acknowledged by now. Returns its data directory. */
async function saveCheckpoint(
  client: RedisClient,
  { source, dataDirectory }: ExportOptions,
): Promise<string> {
  // A read waits until this node has applied everything that the cluster has acknowledged.
  await client.call('DBSIZE');
  await client.call('SAVE');
  const directory = dataDirectory ?? (await configuredDirectory(client));
  const isThere = await stat(directory).then(
    (found) => found.isDirectory(),
    () => false,
  );
  if (isThere) return directory;
  throw operationError(
    `The data directory of ${hostAndPort(source)} is not on this machine (${directory}). ` +
      'Run the export where the node runs, or name the directory by --data-dir.',
  );
}

async function configuredDirectory(client: RedisClient): Promise<string> {
  const reply = await client.call('CONFIG', 'GET', 'dir');
  const value = reply.type === 'array' ? reply.items[1] : undefined;
  return value?.type === 'bulk' ? Buffer.from(value.value, 'latin1').toString() : '';
}
