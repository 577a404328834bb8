import { afterAll, beforeAll, describe, expect, it } from '@jest/globals';
import { HashValue, ListValue, streamIdMin, StreamValue } from '@kiwi/datatypes';
import { inMemory, revision } from '@kiwi/keyspace';
import type { Database } from '@kiwi/keyspace';
import { plainReply } from '@kiwi/resp-protocol/testing';
import type { RespClient } from '@kiwi/resp-protocol/testing';
import { MemoryServer } from '../testing/memory-server.ts';
import { until } from '../testing/until.ts';

const mebibyte = 1024 * 1024;
const text = 'x'.repeat(mebibyte);
const count = 66;

describe('the limits of values on a node with data on disk', () => {
  let server: MemoryServer;
  let client: RespClient;

  async function call(...args: string[]): Promise<unknown> {
    const reply = await client.command(...args);
    return reply.type === 'error' ? reply.line : plainReply(reply);
  }

  beforeAll(async () => {
    server = await MemoryServer.start();
    client = await server.connect();
    await call('SET', 'first', 'write');
    const { keyspace } = server.redis.context;
    await until(() => keyspace.revision >= revision.third);
    keyspace.diskSettings = { ...inMemory, memoryBytes: 8 * mebibyte };
    keyspace.settle();
    const hash = new HashValue();
    const list = new ListValue();
    const stream = new StreamValue();
    for (let i = 1; i <= count; i++) {
      hash.set(`f${i}`, text);
      list.pushLast(text);
      stream.append({ ms: i, seq: 0 }, ['f', text], 0);
    }
    stream.createGroup('behind', streamIdMin, null);
    stream.createGroup('near', { ms: count - 1, seq: 0 }, null);
    const db = keyspace.databases[0] as Database;
    for (const [key, value] of Object.entries({ hash, list, stream })) db.put(key, value);
    keyspace.settle();
    await until(() => keyspace.hasSizeLimits);
  });

  afterAll(async () => {
    await client.close();
    await server.stop();
  });

  it('lets a hash grow beyond the limit, but not be read or copied at once', async () => {
    expect(await call('HSET', 'hash', 'new', 'v')).toBe(1);
    expect(await call('RENAME', 'hash', 'other')).toBe('OK');
    expect(await call('EVAL', "return redis.call('HSET', KEYS[1], 'n', 1)", '1', 'other')).toBe(1);
    expect(await call('HGETALL', 'other')).toMatch(/^ERR the reply would take more than 64 MiB/);
    await call('MULTI');
    expect(await call('HSET', 'other', 'm', '1')).toBe('QUEUED');
    expect(await call('COPY', 'other', 'copy')).toMatch(/^ERR COPY needs all of 'other'/);
    expect(await call('EXEC')).toMatch(/^EXECABORT/);
    expect(await call('SADD', 'other', 'm')).toMatch(/^WRONGTYPE/);
    expect(await call('HDEL', 'other', 'f1', 'f2', 'm')).toBe(2);
  });

  it('refuses a Bloom filter that would be too large from the start', async () => {
    expect(await call('BF.RESERVE', 'filter', '0.01', '70000000')).toMatch(/^OOM the value of/);
  });

  it.each([
    ['LRANGE list 0 -1', /^ERR the reply would take more than 64 MiB.*shorter range/],
    ['XRANGE stream - +', /^ERR the reply would take more than 64 MiB.*COUNT/],
    ['XREADGROUP GROUP behind c STREAMS stream >', /^ERR the elements of 'stream'.*smaller count/],
    ['LPOP list 1000', /^ERR the elements of 'list'/],
    ['LMPOP 1 list LEFT COUNT 1000', /^ERR the elements of 'list'/],
    ['COPY list copy', /^ERR COPY needs all of 'list' at once/],
    ['MOVE stream 1', /^ERR MOVE needs all of 'stream'/],
    ['DUMP list', /^ERR DUMP needs all/],
    ['SORT list', /^ERR SORT needs all/],
  ])('refuses %s', async (line, error) => {
    expect(await call(...line.split(' '))).toMatch(error);
  });

  it.each([
    ['COPY list copy', /^ERR COPY needs all of 'list' at once/],
    ['DUMP stream', /^ERR DUMP needs all of 'stream'/],
    ['SORT list ALPHA STORE sorted', /^ERR SORT needs all/],
    ['RPOP list 1000', /^ERR the elements of 'list'/],
    ['XREADGROUP GROUP behind c STREAMS stream >', /^ERR the elements of 'stream'/],
  ])(
    'refuses %s in a script, even one that declares no key and has written',
    async (line, error) => {
      const script = "redis.call('SET', 'first', 'again') return redis.call(unpack(ARGV))";
      expect(await call('EVAL', script, '0', ...line.split(' '))).toMatch(error);
    },
  );

  it('lets a script take few elements of a huge list', async () => {
    await call('LPUSH', 'list', 'a', 'b');
    expect(await call('EVAL', "return redis.call('LPOP', 'list', 2)", '0')).toEqual(['b', 'a']);
  });

  it('lets lists and streams grow, and reads them in pieces', async () => {
    expect(await call('RPUSH', 'list', 'last')).toBe(count + 1);
    expect(await call('LRANGE', 'list', '-2', '-1')).toEqual([text, 'last']);
    expect(await call('XREADGROUP', 'GROUP', 'near', 'c', 'STREAMS', 'stream', '>')).toEqual([
      ['stream', [[`${count}-0`, ['f', text]]]],
    ]);
  });
});
