import { expect, it } from '@jest/globals';
import { Keyspace } from '@kiwi/keyspace';
import type { Membership } from '@kiwi/raft-core';
import { withoutShards } from './without-shards.ts';

async function refusalsWith(...ids: string[]) {
  const membership = { members: ids.map((id) => ({ id }) as Membership['members'][number]) };
  const node = { keyspace: new Keyspace(), sizes: { voters: [] }, raft: { membership } };
  const mixedCalls = async () => ({
    calls: [],
    unanswered: [],
    countedForMs: 0,
    allCountedForMs: 0,
    obstacles: [],
  });
  const port = withoutShards(node, { mixedCalls });
  return (await port.start({ shards: 2, dry_run: true }, '')).refusals;
}

it('a dry run first names the members whose ids rule out shards', async () => {
  expect(await refusalsWith('1', '999')).toMatchObject([{ code: 'no_shards' }]);
  const [first] = await refusalsWith('1', '1000', '2890417733');
  expect(first?.message).toMatch(/Before any restart.*: 1000, 2890417733\.$/);
});
