import { describe, expect, it } from '@jest/globals';
import { castOf, clientAt, expectReply, isolate } from './cast.ts';
import { runScenario, violationOf } from './run-scenario.ts';
import { sharedParameter } from './cases/parameters.ts';

describe('a cluster-wide parameter', () => {
  it.each([1, 2])(
    'reaches restarted and new machines with %i shards',
    async (shards) => {
      expect(await violationOf({ ...sharedParameter, shards })).toBeNull();
    },
    120_000,
  );
});

describe('with shards', () => {
  it('a new password is not confirmed while a machine stays open', async () => {
    await runScenario({ shards: 2 }, async (stage) => {
      const { leader, follower } = await castOf(stage);
      const client = await clientAt(stage, leader);
      isolate(stage, follower);
      await expectReply(client, 'CONFIG SET timeout 77', 'OK');
      const { outcome } = await client.send(['CONFIG', 'SET', 'requirepass', 'new']);
      expect(JSON.stringify(outcome)).toMatch(
        new RegExp(`INDETERMINATE .* of machine ${follower.machine.id}`),
      );
    });
  }, 120_000);
});
