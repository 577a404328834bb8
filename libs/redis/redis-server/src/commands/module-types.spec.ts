import { afterAll, beforeAll, beforeEach, describe, expect, it } from '@jest/globals';
import { plainReply } from '@kiwi/resp-protocol/testing';
import type { RespClient } from '@kiwi/resp-protocol/testing';
import { MemoryServer } from '../testing/memory-server.ts';

let server: MemoryServer;
let client: RespClient;
let other: RespClient;

beforeAll(async () => {
  server = await MemoryServer.start({ settings: { enableDebugCommand: 'local' } });
  client = await server.connect();
  other = await server.connect();
});
beforeEach(() => run('FLUSHALL'));
afterAll(async () => {
  await Promise.all([client.close(), other.close()]);
  await server.stop();
});

async function run(...args: string[]): Promise<unknown> {
  const reply = await client.command(...args);
  return reply.type === 'error' ? reply.line : plainReply(reply);
}

const digest = (key: string) => run('DEBUG', 'DIGEST-VALUE', key);

describe.each([
  {
    type: 'MBbloom--',
    create: ['BF.ADD', 'k', 'a'],
    change: ['BF.ADD', 'k', 'b'],
  },
  {
    type: 'ReJSON-RL',
    create: ['JSON.SET', 'k', '$', '{"a":[1.0]}'],
    change: ['JSON.SET', 'k', '$.b', '2'],
  },
  {
    type: 'trietype0',
    create: ['FT.SUGADD', 'k', 'Ab', '1', 'PAYLOAD', 'p'],
    change: ['FT.SUGADD', 'k', 'Ab', '1', 'PAYLOAD', 'q'],
  },
])('a value of the type $type', ({ type, create, change }) => {
  beforeEach(() => run(...create));

  it('is found and described', async () => {
    await run('SET', 'text', 'a');
    expect(await run('TYPE', 'k')).toBe(type);
    expect(await run('SCAN', '0', 'COUNT', '100000', 'TYPE', type)).toEqual(['0', ['k']]);
    expect(await run('OBJECT', 'ENCODING', 'k')).toBe('raw');
    expect(await run('MEMORY', 'USAGE', 'k')).toBeGreaterThan(30);
  });

  it('keeps its content when it moves, and its copies are independent', async () => {
    const before = await digest('k');
    await run('COPY', 'k', 'copy');
    await run('RESTORE', 'restored', '0', String(await run('DUMP', 'k')));
    await run(...change);
    const changed = await digest('k');
    expect(changed).not.toEqual(before);
    await run('RENAME', 'k', 'moved');
    expect(await Promise.all(['copy', 'restored'].map(digest))).toEqual([before, before]);
    expect([await run('MOVE', 'moved', '1'), await run('SWAPDB', '0', '1')]).toEqual([1, 'OK']);
    expect(await digest('moved')).toEqual(changed);
  });

  it('keeps its deadline when it changes', async () => {
    await run('PEXPIREAT', 'k', '5000000000000');
    await run(...change);
    expect(await run('PEXPIRETIME', 'k')).toBe(5e12);
  });

  it('is refused by the commands of other types', async () => {
    const calls = [
      ...['GET k', 'APPEND k a', 'INCR k', 'SETBIT k 1 1', 'BITCOUNT k', 'PFADD k a', 'SORT k'],
      ...['HGET k a', 'LPUSH k a', 'SUNION k', 'ZUNION 1 k', 'XLEN k', 'GEOPOS k a', 'BLPOP k 1'],
    ];
    for (const call of calls) expect(await run(...call.split(' '))).toMatch(/^WRONGTYPE/);
    expect(await run('MGET', 'k')).toEqual([null]);
  });

  it('fails a transaction that watches it, when a script changes it', async () => {
    await run('WATCH', 'k');
    await other.command('EVAL', 'return redis.call(unpack(ARGV))', '0', ...change);
    await run('MULTI');
    expect(await run('EXEC')).toBeNull();
  });
});

describe('a Bloom filter', () => {
  it.each(['noeviction', 'allkeys-lru'])('must fit into maxmemory with %s', async (policy) => {
    await run('CONFIG', 'SET', 'maxmemory', '5mb', 'maxmemory-policy', policy);
    await run('BF.INSERT', 'steep', 'CAPACITY', '200', 'EXPANSION', '32768', 'ITEMS', 'a');
    const items = Array.from({ length: 300 }, (_, i) => `item ${i}`);
    expect(await run('BF.RESERVE', 'large', '0.01', '10000000')).toMatch(/^OOM/);
    expect(await run('BF.MADD', 'steep', ...items)).toMatch(/^OOM/);
    expect(await run('BF.RESERVE', 'fits', '0.01', '1000000')).toBe('OK');
    expect(await run('DBSIZE')).toBe(2);
    await run('CONFIG', 'SET', 'maxmemory', '0');
  });
});
