import { afterEach, describe, expect, it } from '@jest/globals';
import { bytes } from '../core/testing/test-core.ts';
import type { Entry } from '../core/types.ts';
import { FailingStorage } from './testing/test-storages.ts';
import { TestCluster } from './testing/test-cluster.ts';

let cluster: TestCluster | null = null;

afterEach(async () => {
  await cluster?.stop();
  cluster = null;
});

/** A leader whose log can only be read from disk, and a peer that lacks most of it. */
async function leaderWithLaggingPeer(read: () => Promise<readonly Entry[]>) {
  const limits = { memoryBytesMax: 1, appendBytesMax: 300 };
  // Without directories, two of three can begin.
  const c = new TestCluster(3, { limits, ownDirectory: null });
  cluster = c;
  const storage = new FailingStorage(c.clock);
  storage.isPermanent = (error) => error instanceof Error && error.message === 'a bit flipped';
  const { node } = await c.startNode('a', { storage, priority: 1 });
  await c.startNode('b', { priority: 0 });
  await c.clock.until(() => node.role === 'leader');
  for (let i = 0; i < 30; i++) await c.wait(node.propose(bytes(`text ${i}`)));
  const original = storage.read.bind(storage);
  let broken = true;
  storage.read = (...range) => (broken ? read() : original(...range));
  const { applied } = await c.startNode('c', { priority: 0 });
  return { c, node, applied, repair: () => (broken = false) };
}

describe('a leader that cannot read its log for a peer', () => {
  it('fails if the error is permanent, and another node leads', async () => {
    const error = new Error('a bit flipped');
    const { c, node, applied } = await leaderWithLaggingPeer(() => Promise.reject(error));
    await c.clock.until(() => node.status.failed !== null);
    expect(node.status.failed?.message).toMatch(/could not be read for a peer: a bit flipped/);
    await c.clock.until(() => applied.length === 30);
  });

  it('tries again if the error may be temporary', async () => {
    const error = new Error('busy');
    const { c, node, applied, repair } = await leaderWithLaggingPeer(() => Promise.reject(error));
    await c.clock.advance(2000);
    expect(applied).toEqual([]);
    repair();
    await c.clock.until(() => applied.length === 30);
    expect(node.status.failed).toBeNull();
  });
});
