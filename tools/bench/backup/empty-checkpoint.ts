import { hash } from 'node:crypto';
import { readdirSync, readFileSync } from 'node:fs';
import { join } from 'node:path';
import type { BackupTarget } from '@kiwi/backup';
import { CheckpointStore } from '@kiwi/checkpoint';
import { CheckpointStorage } from '@kiwi/checkpoint-storage';
import { release } from '@kiwi/kernel';
import { Keyspace } from '@kiwi/keyspace';
import { stateMachineOf } from '@kiwi/state-machine/testing';

/**
 * Saves a checkpoint without keys at an index of term 1, and copies its files into a backup.
 * Resolves with the files, as the record of a checkpoint lists them.
 */
export async function copyEmptyCheckpoint(index: number, directory: string, target: BackupTarget) {
  const storage = await CheckpointStorage.open({ directory, release });
  const keyspace = new Keyspace();
  const store = new CheckpointStore({
    files: storage,
    release,
    keyspace,
    stateMachine: stateMachineOf(keyspace),
    now: () => performance.now(),
    wallClock: Date.now,
    nextTurn: async () => undefined,
    onReplaced: () => undefined,
  });
  await store.save({ index, term: 1, membership: { index: 0, data: new Uint8Array() } });
  await storage.close();
  const files = readdirSync(directory).map(async (name) => {
    const content = readFileSync(join(directory, name));
    const piece = hash('sha256', content);
    await target.write(`data/${piece}`, content);
    return { name, bytes: content.length, pieces: [piece] };
  });
  return Promise.all(files);
}
