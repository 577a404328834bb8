import { describe, expect, it } from '@jest/globals';
import { isPartPage, isRunsHeader } from '@kiwi/keyspace';
import { onDisk, snapshotOf } from '@kiwi/keyspace/testing';
import type { SnapshotMeta, SnapshotReader } from '@kiwi/raft-core';
import { encodeFeaturesEntry, logFeatures } from '@kiwi/state-machine';
import { CheckpointedNode } from './testing/checkpointed-node.ts';
import { MemoryCheckpointFiles } from './testing/memory-checkpoint-files.ts';

function meta(index: number): SnapshotMeta {
  return { index, term: 1, membership: { index: 0, data: Uint8Array.of(7) } };
}

function nodeOn(files: MemoryCheckpointFiles, memoryBytes: number | null): CheckpointedNode {
  const node = new CheckpointedNode(files, 0.01);
  if (memoryBytes !== null) node.keyspace.diskSettings = onDisk(memoryBytes);
  return node;
}

async function saved(name: string, index: number, memoryBytes: number | null) {
  const files = new MemoryCheckpointFiles();
  const node = nodeOn(files, memoryBytes);
  const data = encodeFeaturesEntry(logFeatures, 1);
  node.stateMachine.apply([{ index: 1, term: 1, kind: 'command', data }]);
  for (let i = 0; i < 300; i++) node.keyspace.databases[i % 2]?.put(`${name}${i}`, 'v'.repeat(i));
  await node.finish(node.store.save(meta(index)));
  return { files, node, content: snapshotOf(node.keyspace) };
}

async function transfer(from: CheckpointedNode, to: CheckpointedNode): Promise<void> {
  const reader = (await from.store.read()) as SnapshotReader;
  const receiver = await to.store.receive(reader.meta);
  await receiver.write((await reader.next(1 << 30)) as Uint8Array);
  await to.finish(receiver.install());
}

function hasOnlyRuns(files: MemoryCheckpointFiles): boolean {
  const names = [...files.openPages().names()];
  return isRunsHeader(files.current?.header ?? Uint8Array.of()) && !names.some(isPartPage);
}

describe('A checkpoint of parts that exceeds the budget', () => {
  it('becomes runs at the start, without being loaded', async () => {
    const { files, content } = await saved('key', 5, null);
    const node = nodeOn(files, 1000);
    expect(await node.finish(node.store.open())).toMatchObject({ index: 5 });
    expect(hasOnlyRuns(files)).toBe(true);
    expect(node.keyspace.disk?.backlog).toBe(0);
    expect(snapshotOf(node.keyspace)).toBe(content);
  });

  it.each(['put', 'commit'] as const)('stays in force if the disk refuses a %s', async (step) => {
    const { files, content } = await saved('key', 5, null);
    files.failNext(step, step === 'put' ? 2 : 0);
    const first = nodeOn(files, 1000);
    await expect(first.finish(first.store.open())).rejects.toThrow(/No space.*as much free space/);
    expect([files.views.size, hasOnlyRuns(files)]).toEqual([0, false]);
    const second = nodeOn(files, 1000);
    await second.finish(second.store.open());
    expect(snapshotOf(second.keyspace)).toBe(content);
  });

  it('replaces the runs of a member that receives it, but only as a whole', async () => {
    const leader = await saved('new', 9, null);
    const member = await saved('old', 5, 0);
    member.files.failNext('commit');
    await expect(transfer(leader.node, member.node)).rejects.toThrow('No space');
    expect(snapshotOf(member.node.keyspace)).toBe(member.content);
    await transfer(leader.node, member.node);
    expect(snapshotOf(member.node.keyspace)).toBe(leader.content);
    expect([member.files.views.size, hasOnlyRuns(member.files)]).toEqual([1, true]);
    const restarted = nodeOn(new MemoryCheckpointFiles(member.files), null);
    expect(await restarted.finish(restarted.store.open())).toMatchObject({ index: 9 });
    expect(snapshotOf(restarted.keyspace)).toBe(leader.content);
  });
});
