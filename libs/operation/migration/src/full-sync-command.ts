import { dirname } from 'node:path';
import { decodeCheckpointMeta } from '@kiwi/checkpoint';
import type { CheckpointStorage } from '@kiwi/checkpoint-storage';
import { copyCheckpoint } from '@kiwi/data-directory';
import { operationError } from '@kiwi/kernel';
import type { FullSync } from '@kiwi/redis-server';
import { Pace } from './export/pace.ts';
import { writeRdbFile } from './export/write-rdb-file.ts';

/** What the process tells the node, as JSON. */
export type WrittenFullSync = Pick<FullSync, 'position' | 'bytes'>;

/**
 * Executes `kiwi full-sync`, which only a node itself calls: writes the newest checkpoint in a data
 * directory as an RDB file. Any input makes it hurry.
 */
export async function fullSyncCommand([dataDirectory, path]: readonly string[]): Promise<void> {
  if (dataDirectory === undefined || path === undefined) {
    throw operationError('full-sync is for nodes only. Use kiwi export.');
  }
  // The node has ended, so nobody waits for the file.
  process.stdin.on('close', () => process.exit(1));
  const pace = new Pace();
  process.stdin.on('data', () => pace.hurry());
  const { checkpoint, remove } = await copyCheckpoint(dataDirectory, dirname(path));
  const written = await write(checkpoint, path, pace).finally(remove);
  process.stdout.write(JSON.stringify(written), () => process.exit(0));
}

async function write(
  checkpoint: CheckpointStorage,
  path: string,
  pace: Pace,
): Promise<WrittenFullSync> {
  const { current } = checkpoint;
  const effects = current === null ? null : decodeCheckpointMeta(current.meta).effects;
  const { bytes } = await writeRdbFile(checkpoint, path, () => undefined, pace);
  return { position: effects == null ? null : { id: effects.id, offset: effects.offset }, bytes };
}
