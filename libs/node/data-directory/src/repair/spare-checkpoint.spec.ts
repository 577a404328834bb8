import { mkdtemp, rm } from 'node:fs/promises';
import { tmpdir } from 'node:os';
import { join } from 'node:path';
import { afterEach, beforeEach, describe, expect, it } from '@jest/globals';
import { encodeCheckpointMeta } from '@kiwi/checkpoint';
import { CheckpointStorage } from '@kiwi/checkpoint-storage';
import { realClock, release } from '@kiwi/kernel';
import { emptyState } from '@kiwi/state-machine';
import { realDisk } from '../disk/real-disk.ts';
import { SpareCheckpoint } from './spare-checkpoint.ts';

let directory: string;
beforeEach(async () => {
  directory = await mkdtemp(join(tmpdir(), 'kiwi-spare-'));
});
afterEach(() => rm(directory, { recursive: true }));

/** The stream of a peer's checkpoint at entry 7. */
async function* sentBy(clusterId: string): AsyncGenerator<Uint8Array> {
  const storage = await CheckpointStorage.open({ directory: join(directory, 'peer'), release });
  const snapshot = { index: 7, term: 1, membership: { index: 0, data: Buffer.from('[]') } };
  const writer = await storage.begin();
  await writer.commit(
    encodeCheckpointMeta({ ...emptyState, release, snapshot, clusterId }).record,
    Buffer.of(),
  );
  const reader = storage.read();
  for (let piece; (piece = await reader?.next(4096));) yield piece;
  await reader?.close();
  await storage.close();
}

describe('the spare for a damaged checkpoint', () => {
  const spare = () => new SpareCheckpoint(directory, { disk: realDisk, clock: realClock });

  it.each([
    ['of the same cluster', 'ours'],
    ['from before the cluster had its id', ''],
  ])('takes a checkpoint %s', async (_, clusterId) => {
    const wanted = { indexMin: 7, clusterId: 'ours' };
    await spare().receive(sentBy(clusterId), wanted);
    expect(await spare().snapshot(wanted)).toMatchObject({ index: 7 });
  });

  it.each([
    ['of another cluster', 'theirs', 7],
    ['that ends before the own log begins', 'ours', 8],
  ])('refuses and removes a checkpoint %s', async (_, clusterId, indexMin) => {
    const receiving = spare().receive(sentBy(clusterId), { indexMin, clusterId: 'ours' });
    await expect(receiving).rejects.toThrow('too old, or of another cluster');
    expect(await spare().isThere()).toBe(false);
  });
});
