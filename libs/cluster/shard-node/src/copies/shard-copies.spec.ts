import { expect, it } from '@jest/globals';
import { ManualClock } from '@kiwi/kernel/testing';
import { ShardCopies } from './shard-copies.ts';
import type { CopyingNode } from './shard-copies.ts';

/** Spreads from a process that knows of one shard, whose voters answer like this. */
function spreadThrough(...voters: (() => Promise<unknown>)[]) {
  const peers = {
    serve: () => undefined,
    votersOf: () => voters,
    call: (voter: () => unknown) => voter(),
  };
  const node = { index: 1, count: 1, requestTimeoutMs: 0, peers } as unknown as CopyingNode;
  return new ShardCopies(node, new ManualClock(), []).spread('functions');
}

it('a process that has not heard of a new shard does not confirm a change without it', async () => {
  const failing = () => Promise.reject(new Error('shard 1 has not confirmed the functions'));
  await expect(spreadThrough(failing)).rejects.toThrow('shard 1 has not confirmed');
});

it('one voter is enough while the others run without shards', async () => {
  const silent = () => new Promise(() => undefined);
  expect(await spreadThrough(silent, () => Promise.resolve({ unsupported: [] }))).toBeUndefined();
});
