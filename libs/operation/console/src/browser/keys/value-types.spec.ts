import { afterAll, beforeAll, beforeEach, describe, expect, it } from '@jest/globals';
import { OracleServer } from '@kiwi/redis-oracle';
import { plainReply, RespClient } from '@kiwi/resp-protocol/testing';
import { needs } from '@kiwi/test-needs';
import { collectionTypes } from './value-types.ts';
import type { CollectionType } from './value-types.ts';

const describeWithRedis = needs(describe, 'redis-server-7.2');

describeWithRedis('an element of a list', () => {
  const { edit, remove } = collectionTypes['list'] as Required<CollectionType>;
  let redis: OracleServer;
  let client: RespClient;
  const ask = async (...args: readonly string[]) => plainReply(await client.command(...args));
  const elements = () => ask('LRANGE', 'list', '0', '-1');
  beforeAll(async () => {
    redis = await OracleServer.start();
    client = await RespClient.connect({ port: redis.port });
  });
  beforeEach(async () => {
    await ask('DEL', 'list');
    await ask('RPUSH', 'list', 'a', 'removed', 'b', 'a', 'a');
  });
  afterAll(async () => {
    await client.close();
    await redis.stop();
  });

  it('is the one with its index, although others are equal', async () => {
    await ask(...remove.command('list', ['3', 'a'], ['3', 'a']));
    expect(await elements()).toEqual(['a', 'removed', 'b', 'a']);
    await ask(...edit.command('list', ['3', 'c'], ['3', 'a']));
    expect(await elements()).toEqual(['a', 'removed', 'b', 'c']);
  });

  it('stays if the list has changed since it was read', async () => {
    const refusal = { line: expect.stringContaining('The list has changed') };
    expect(await ask(...remove.command('list', ['0', 'b'], ['0', 'b']))).toEqual(refusal);
    expect(await ask(...edit.command('list', ['0', 'c'], ['0', 'b']))).toEqual(refusal);
    expect(await elements()).toEqual(['a', 'removed', 'b', 'a', 'a']);
  });
});
