import { beforeAll, expect, it } from '@jest/globals';
import { build, machines } from './testing/run-command.ts';

beforeAll(build);

it('whole machines keep every promise in a few cheap seeds', async () => {
  // They have one shard, shards with a forwarder, restores, and a resharding.
  const output = await machines('--seed=831,553,828,310', '--workers=1');
  expect(output).toMatch(/^seeds=4 operations=\d{3,} violations=0$/m);
  expect(output).toContain('a history is linearizable');
});
