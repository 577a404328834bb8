import { afterAll, beforeAll, describe, expect, it } from '@jest/globals';
import { plainReply } from '@kiwi/resp-protocol/testing';
import type { RespClient } from '@kiwi/resp-protocol/testing';
import { MemoryServer } from '../../testing/memory-server.ts';

describe('CLUSTER SLOT-STATS', () => {
  let server: MemoryServer;
  let client: RespClient;

  beforeAll(async () => {
    server = await MemoryServer.start();
    client = await server.connect();
    // The slots of a and b are 15495 and 3300.
    await client.pipeline([
      ['SET', 'a', 'x'.repeat(1000)],
      ['MSET', '{b}1', '1', '{b}2', '2'],
      ['SELECT', '1'],
      ['SET', 'b', '3'],
    ]);
  });

  afterAll(async () => {
    await client.close();
    await server.stop();
  });

  const ask = async (words: string): Promise<unknown> => {
    const reply = await client.command('CLUSTER', 'slot-stats', ...words.split(' '));
    return reply.type === 'error' ? reply.line : plainReply(reply);
  };
  const slotsOf = async (words: string) => ((await ask(words)) as [number][]).map(([slot]) => slot);

  it('counts the keys and bytes of a range of slots in all databases', async () => {
    expect(await ask('SLOTSRANGE 3299 3300')).toEqual([
      [3299, ['key-count', 0, 'memory-bytes', 0]],
      [3300, ['key-count', 3, 'memory-bytes', 93]],
    ]);
  });

  it('orders by a metric, and equal slots by their numbers', async () => {
    expect(await slotsOf('ORDERBY key-count')).toHaveLength(16);
    expect(await slotsOf('ORDERBY KEY-COUNT LIMIT 4')).toEqual([3300, 15495, 0, 1]);
    expect(await slotsOf('ORDERBY memory-bytes DESC LIMIT 2')).toEqual([15495, 3300]);
    expect((await slotsOf('ORDERBY key-count LIMIT 16384 ASC')).slice(-3)).toEqual([
      16383, 15495, 3300,
    ]);
  });

  const unknown =
    "ERR unknown subcommand or wrong number of arguments for 'slot-stats'. Try CLUSTER HELP.";
  const badLimit = 'ERR Limit has to lie in between 1 and 16384 (maximum number of slots).';
  const repeated = 'ERR Multiple filters of the same type are disallowed.';

  it.each([
    ['orderby', "ERR wrong number of arguments for 'cluster|slot-stats' command"],
    ['slotsrange 1', unknown],
    ['slotsrange 1 2 3', unknown],
    ['foo bar', unknown],
    ['slotsrange 5 1', 'ERR Start slot number 5 is greater than end slot number 1'],
    ...['a 1', '1 16384', '-1 1', '01 1'].map((range) => [
      `slotsrange ${range}`,
      'ERR Invalid or out of range slot',
    ]),
    ['orderby nothing', 'ERR Unrecognized sort metric for ORDERBY.'],
    ['orderby key-count limit', 'ERR syntax error'],
    ['orderby key-count foo', 'ERR syntax error'],
    ...['0', '16385', 'x'].map((limit) => [`orderby key-count limit ${limit}`, badLimit]),
    ['orderby key-count limit 1 limit 2', repeated],
    ['orderby key-count asc desc', repeated],
  ])('refuses %s in the words of Redis 8.8 and Valkey 9.1', async (words, line) => {
    expect(await ask(words)).toBe(line);
  });

  it.each(['cpu-usec', 'network-bytes-in'])('names %s, which this node lacks', async (metric) => {
    expect(await ask(`ORDERBY ${metric}`)).toMatch(
      new RegExp(`^ERR The metric ${metric} is not supported: .* key-count, memory-bytes`),
    );
  });
});
