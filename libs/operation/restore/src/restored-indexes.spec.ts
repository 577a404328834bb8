import { expect, it } from '@jest/globals';
import { catalogCopyFrame, createIndexFrame } from '@kiwi/state-machine';
import { BackedUpCluster } from './testing/backed-up-cluster.ts';
import { restoredKeys } from './testing/restored-keys.ts';

const args = ['SCHEMA', 'a', 'TAG'];

it.each([
  [1, [['saved', 'logged']]],
  [3, [['saved', 'logged'], [], []]],
])('a restore into %i shards gives the indexes only to shard 0', async (shards, expected) => {
  const cluster = await BackedUpCluster.found(2);
  cluster.shard(0).log(createIndexFrame.of({ name: 'saved', args }));
  await cluster.shard(0).checkpoint();
  cluster.shard(0).log(createIndexFrame.of({ name: 'logged', args }));
  const ahead = { name: 'ahead', serial: 9, args, centres: [] };
  cluster
    .shard(1)
    .log(catalogCopyFrame.of({ catalog: { version: 9, indexes: [ahead], aliases: [] } }));
  await cluster.copyLater();
  expect((await restoredKeys(cluster.world, { shards })).indexes).toEqual(expected);
});
