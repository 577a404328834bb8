import { afterEach, describe, expect, it } from '@jest/globals';
import { MemoryLogStorage } from '../memory/memory-log-storage.ts';
import type { NodeOptions } from './raft-node-options.ts';
import { TestCluster } from './testing/test-cluster.ts';

let cluster: TestCluster;

afterEach(() => cluster.stop());

const pass = (ms: number) => cluster.clock.reaches(() => false, ms);

async function write(text: string): Promise<void> {
  const { node } = await cluster.leader();
  const outcome = await cluster.wait(node.propose(new TextEncoder().encode(text)));
  expect(outcome.type).toBe('committed');
}

async function restart(id: string, options: Partial<NodeOptions> = {}): Promise<void> {
  await cluster.stopNode(id);
  await cluster.startNode(id, options);
  await pass(5_000);
}

const recorded = async () =>
  (await cluster.leader()).node.membership.directories?.records.map(({ member }) => member);

describe('Nodes with only the required options', () => {
  it('elect nobody who lacks a committed entry after one of them has lost its storage', async () => {
    cluster = await new TestCluster(3).start();
    await pass(5_000);
    await cluster.stopNode('c');
    await write('5');
    await cluster.stop();
    cluster.wipe('b');
    for (const id of 'bc') await cluster.startNode(id);
    await pass(20_000);
    expect(cluster.running.map(({ node }) => node.leader)).toEqual([null, null]);
    await cluster.startNode('a');
    await cluster.clock.until(() => cluster.running.every(({ applied }) => applied.join() === '5'));
  });

  it('replace nodes without directories one by one, and record theirs afterwards', async () => {
    cluster = new TestCluster(3);
    for (const id of 'abc') await cluster.startNode(id, { ownDirectory: null });
    for (const id of 'abc') {
      await write(id);
      expect(await recorded()).toBeUndefined();
      await restart(id);
    }
    await write('d');
    expect(await recorded()).toEqual(['a', 'b', 'c']);
  });

  it('can go back to nodes without directories while the records are held', async () => {
    cluster = new TestCluster(3);
    for (const id of 'abc') await cluster.startNode(id, { mayRecordDirectories: () => false });
    for (const id of 'abc') {
      await write(id);
      await restart(id, { ownDirectory: null });
    }
    await write('d');
  });
});

describe('A storage without an id', () => {
  const storageWith = (directoryId: unknown) =>
    Object.assign(new MemoryLogStorage(), { directoryId }) as MemoryLogStorage;

  it('is refused, unless the program opts out', async () => {
    cluster = new TestCluster(1);
    const storage = storageWith(undefined);
    await expect(cluster.startNode('a', { storage })).rejects.toThrow('ownDirectory: null');
    await cluster.startNode('a', { storage, ownDirectory: null });
    await write('x');
  });

  it('is refused if its method gives something else', async () => {
    cluster = new TestCluster(1);
    const storage = storageWith(() => Promise.resolve(0.5));
    await expect(cluster.startNode('a', { storage })).rejects.toThrow('not 0.5');
  });
});
