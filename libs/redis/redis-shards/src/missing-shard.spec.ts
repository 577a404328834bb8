import { afterEach, beforeEach, describe, expect, it } from '@jest/globals';
import { ErrorReply, plainReply } from '@kiwi/resp-protocol/testing';
import { MemoryShards } from './testing/memory-shards.ts';

let shards: MemoryShards;
beforeEach(async () => {
  shards = await MemoryShards.start(3);
  shards.unreachable.add(1);
});
afterEach(() => shards.stop());

/** A number stands for a key of that shard. Errors become their codes. */
async function send(...commands: readonly (readonly (string | number)[])[]): Promise<unknown[]> {
  const client = await shards.server(0).connect();
  await client.command('GET', shards.keyOf(2));
  const replies = await client.pipeline(
    commands.map((args) => args.map((arg) => (typeof arg === 'number' ? shards.keyOf(arg) : arg))),
  );
  return replies
    .map(plainReply)
    .map((reply) => (reply instanceof ErrorReply ? reply.line.split(' ')[0] : reply));
}

describe('a pipeline that begins in a missing shard', () => {
  it.each([
    ['INCR', 2],
    ['INCR', 0],
    ['GET', 2],
  ])('must not be repeated after %s and a write in shard %d', async (first, shard) => {
    expect(await send([first, 1], ['INCR', shard])).toEqual(['UNAVAILABLE', 1]);
  });

  it('may be repeated if no write has run', async () => {
    expect(await send(['INCR', 1], ['INCR', 1])).toEqual(['CLUSTERDOWN', 'CLUSTERDOWN']);
    expect(await send(['INCR', 1], ['GET', 2])).toEqual(['CLUSTERDOWN', null]);
  });
});
