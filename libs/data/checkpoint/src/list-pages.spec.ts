import { describe, expect, it } from '@jest/globals';
import { onDisk } from '@kiwi/keyspace/testing';
import type { SnapshotMeta, SnapshotReader } from '@kiwi/raft-core';
import { emptyState, logFeatures } from '@kiwi/state-machine';
import type { LogFeature } from '@kiwi/state-machine';
import type { CurrentCheckpoint } from './checkpoint-files.ts';
import { isListPage } from './list-pages.ts';
import { CheckpointedNode } from './testing/checkpointed-node.ts';
import { MemoryCheckpointFiles } from './testing/memory-checkpoint-files.ts';

const formerFeatures = logFeatures.slice(0, logFeatures.indexOf('seventhRevision'));
const run = { node: 1, incarnation: 7 };
const users = [
  { name: 'ann', rules: ['on', 'nopass'], selectors: [] },
  { name: 'default', rules: ['off'], selectors: [] },
];

function meta(index: number): SnapshotMeta {
  return { index, term: 1, membership: { index: 0, data: Uint8Array.of(7) } };
}

function nodeOn(files: MemoryCheckpointFiles, budget: number | null = null): CheckpointedNode {
  const node = new CheckpointedNode(files, 0.01);
  if (budget !== null) node.keyspace.diskSettings = onDisk(budget);
  return node;
}

const save = (node: CheckpointedNode, index: number) => node.finish(node.store.save(meta(index)));
const listPagesIn = (files: MemoryCheckpointFiles) =>
  [...files.openPages().names()].filter(isListPage);
const formatIn = ({ current }: MemoryCheckpointFiles) =>
  /"format":(\d+)/.exec(Buffer.from(current?.meta.subarray(0, 20) ?? []).toString())?.[1];

/** Each watched key fills about a page. */
function watch(node: CheckpointedNode, watcher: number, key = `${watcher}`.repeat(70_000)): void {
  node.stateMachine.watches.watch(run, watcher, 0, [key]);
}

async function saved(budget: number | null = null, features: readonly LogFeature[] = logFeatures) {
  const files = new MemoryCheckpointFiles();
  const node = nodeOn(files, budget);
  node.stateMachine.load(1, { ...emptyState, features, users });
  for (let i = 0; i < 100; i++) node.keyspace.databases[0]?.put(`key${i}`, 'value');
  for (const watcher of [1, 2, 3]) watch(node, watcher);
  await save(node, 1);
  return { files, node };
}

async function restarted(files: MemoryCheckpointFiles, budget: number | null = null) {
  const node = nodeOn(files, budget);
  await node.finish(node.store.open());
  return node;
}

describe.each([
  [null, null],
  [0, 0],
  [null, 0],
])('Lists that a node with the budget %s has saved, at one with %s', (budget, later) => {
  it('are loaded, and not written again', async () => {
    const { files, node } = await saved(budget);
    const next = await restarted(files, later);
    expect(next.stateMachine.save()).toEqual(node.stateMachine.save());
    await save(next, 2);
    expect([files.written.filter(isListPage), next.warnings]).toEqual([[], []]);
    expect((await restarted(files, later)).stateMachine.save()).toEqual(node.stateMachine.save());
  });

  it('replace those of a peer', async () => {
    const { node } = await saved(budget);
    const { node: peer, files } = await saved(later);
    node.stateMachine.watches.release(run, 1);
    await save(node, 2);
    const reader = (await node.store.read()) as SnapshotReader;
    const receiver = await peer.store.receive(reader.meta);
    await receiver.write((await reader.next(1 << 30)) as Uint8Array);
    await peer.finish(receiver.install());
    expect(peer.stateMachine.save()).toEqual(node.stateMachine.save());
    // Its own earlier checkpoint had these very pages.
    for (const watcher of [2, 3]) peer.stateMachine.watches.release(run, watcher);
    for (const watcher of [1, 2, 3]) watch(peer, watcher);
    await save(peer, 3);
    expect((await restarted(files, later)).stateMachine.save()).toEqual(peer.stateMachine.save());
  });
});

describe('The pages of lists', () => {
  it('are written only where a list has changed, or space can be freed', async () => {
    const { files, node } = await saved();
    files.rewriting = ['mwatches.0'];
    watch(node, 4, 'short');
    await save(node, 2);
    expect(files.written).toEqual([listPagesIn(files).at(-1)]);
    await save(node, 3);
    expect(files.written).toEqual(['mwatches.0']);
  });

  it('are written by the next checkpoint if one fails', async () => {
    const { files, node } = await saved();
    node.stateMachine.watches.release(run, 1);
    files.failNext('commit');
    await expect(save(node, 2)).rejects.toThrow('No space');
    await save(node, 3);
    expect((await restarted(files)).stateMachine.save()).toEqual(node.stateMachine.save());
  });

  it('hold the state at the start of their checkpoint', async () => {
    const { files, node } = await saved();
    const before = node.stateMachine.save();
    const saving = node.store.save(meta(2));
    watch(node, 1, 'later');
    node.stateMachine.watches.release(run, 2);
    await node.finish(saving);
    expect((await restarted(files)).stateMachine.save()).toEqual(before);
  });

  it('go with their list', async () => {
    const { files, node } = await saved();
    for (const watcher of [1, 2, 3]) node.stateMachine.watches.release(run, watcher);
    await save(node, 2);
    expect([listPagesIn(files), node.warnings]).toEqual([['musers.0'], []]);
  });

  it('keep the node from starting if one is missing', async () => {
    const { files } = await saved();
    const { meta: record, header } = files.current as CurrentCheckpoint;
    const writer = await files.begin();
    writer.drop('mwatches.2');
    await writer.commit(record, header);
    await expect(restarted(files)).rejects.toMatchObject({ code: 'KIWI_CHECKPOINT_MALFORMED' });
  });

  it('do not leave the default user open while they are read', async () => {
    const node = nodeOn((await saved()).files);
    const opening = node.store.open();
    expect(node.stateMachine.users.default.isOpen).toBe(false);
    await node.finish(opening);
  });

  it('exist before the seventh revision only while the state is too large for 1.2', async () => {
    const { files, node } = await saved(null, formerFeatures);
    expect([formatIn(files), listPagesIn(files)]).toEqual(['6', []]);
    watch(node, 4, '\0'.repeat(11 * 2 ** 20));
    await save(node, 2);
    expect(formatIn(files)).toBe('7');
    expect((await restarted(files)).stateMachine.watches.has(run, 4)).toBe(true);
    node.stateMachine.watches.release(run, 4);
    await save(node, 3);
    expect([formatIn(files), listPagesIn(files), node.warnings]).toEqual(['6', [], []]);
  });
});
