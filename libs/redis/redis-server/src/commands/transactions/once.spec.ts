import { createHash } from 'node:crypto';
import { afterEach, beforeEach, describe, expect, it } from '@jest/globals';
import { notEveryMember } from '@kiwi/commands';
import { revision } from '@kiwi/keyspace';
import { plainReply } from '@kiwi/resp-protocol/testing';
import type { RespClient } from '@kiwi/resp-protocol/testing';
import { MemoryServer } from '../../testing/memory-server.ts';
import { until } from '../../testing/until.ts';

let server: MemoryServer;
let client: RespClient;

beforeEach(async () => {
  server = await MemoryServer.start();
  client = await server.connect();
  await until(() => server.redis.context.keyspace.revision >= revision.sixth);
});
afterEach(async () => {
  await client.close();
  await server.stop();
});

/** Sends a pipeline, and returns its last reply. In an argument, `_` stands for a blank. */
async function run(...lines: string[]): Promise<unknown> {
  const calls = lines.map((line) => line.split(' ').map((arg) => arg.replaceAll('_', ' ')));
  const replies = await Promise.all(calls.map((call) => client.command(...call)));
  return replies.map((reply) => (reply.type === 'error' ? reply.line : plainReply(reply))).at(-1);
}

const transaction = (...lines: string[]) => run('MULTI', 'ONCE t', ...lines, 'EXEC');
const records = () => server.redis.context.keyspace.tokensOf(0);
const increment = "return(redis.call('INCR',KEYS[1]))";

describe('a retry', () => {
  it('gets the first reply, and changes nothing', async () => {
    expect(await run('ONCE t INCRBY k 30')).toBe(30);
    expect(await run('INCR k', 'once t ex 5 incrby k 30')).toBe(30);
    expect(await run('ONCE u INCRBY k 30')).toBe(61);
  });

  it.each(['INCRBY k 31', 'DECRBY k 30', 'INCRBY {k}2 30'])('is refused as %s', async (other) => {
    expect(await run('ONCE t INCRBY k 30', `ONCE t ${other}`)).toMatch(/other arguments/);
  });

  it.each(['FLUSHALL', 'FLUSHDB', 'SWAPDB 0 1'])('does not run after %s', async (between) => {
    expect(await run('ONCE t INCR k', between, 'ONCE t INCR k')).toBe(1);
    expect(await run('EXISTS k')).toBe(0);
  });

  it('gets the error of the first attempt', async () => {
    expect(await run('SADD k a', 'ONCE t INCR k', 'DEL k', 'ONCE t INCR k')).toMatch(/^WRONGTYPE/);
  });

  it('runs again after the TTL, when an idle node has deleted the record', async () => {
    await run('ONCE t EX 1 INCR k');
    await until(() => records().size === 0);
    expect(await run('ONCE t EX 1 INCR k')).toBe(2);
  });

  it.each([
    [300_000, 'xxxxxxxx'],
    [2_000_000, 'EXECUTED'],
  ])('of a reply with %i bytes begins with %s', async (bytes, start) => {
    await run(`ONCE push RPUSH k ${'x'.repeat(bytes)} next`);
    expect(await run('ONCE t LPOP k')).toHaveLength(bytes);
    expect(String(await run('ONCE t LPOP k')).slice(0, 8)).toBe(start);
    expect(await run('LLEN k')).toBe(1);
  });

  it('in another protocol gets a simple reply, but no aggregate', async () => {
    const add = 'ONCE t ZADD k 1 a 2 b';
    const pop = 'ONCE u ZPOPMIN k 1';
    expect(await run('HELLO 3', add, pop, pop)).toEqual([['a', '1']]);
    expect(await run('HELLO 2', add)).toBe(2);
    expect(await run(pop)).toMatch(/^EXECUTED .*RESP/);
  });

  it('is answered by a full node, which refuses new tokens without a record', async () => {
    await transaction('INCR k');
    await run('ONCE u INCR k');
    await run('CONFIG SET maxmemory 1');
    expect(await run('ONCE u INCR k')).toBe(2);
    expect(await transaction('INCR k')).toEqual(['OK', 1]);
    expect(await run('ONCE v DEL k')).toMatch(/^OOM/);
    expect(await run('MULTI', 'ONCE v', 'DEL k', 'EXEC')).toMatch(/^EXECABORT .*OOM/);
    await run('CONFIG SET maxmemory 0');
    expect(await run('ONCE v INCR k')).toBe(3);
  });
});

describe('a record', () => {
  it('is no key, but takes memory that eviction does not free', async () => {
    const { keyspace } = server.redis.context;
    const before = keyspace.memoryBytes;
    await run('ONCE u DEL k');
    expect(keyspace.memoryBytes).toBeGreaterThan(before);
    const listings = await Promise.all(['DBSIZE', 'KEYS *', 'SCAN 0'].map((line) => run(line)));
    expect(listings).toEqual([0, [], ['0', []]]);
    for (let i = 0; i < 8; i++) await run('SETRANGE large 400000 x', `ONCE ${i} GETDEL large`);
    await run('ONCE t INCR k', 'CONFIG SET maxmemory-policy allkeys-random maxmemory 3mb');
    await until(() => keyspace.databases[0]?.size === 0);
    expect(await run('ONCE t INCR k')).toBe(1);
  });

  it('belongs to one database and one user, whose permissions cover the command', async () => {
    await run('ACL SETUSER ann on nopass ~k +incr +eval +multi +exec', 'ONCE t INCR k');
    expect(await run('SELECT 1', 'ONCE t INCRBY k 5')).toBe(5);
    expect(await run('SELECT 0', 'ACL DRYRUN ann ONCE t DEL k')).toMatch(/'del'/);
    expect(await run('AUTH ann x', 'ONCE t INCR k')).toBe(2);
    expect(await run('MULTI', 'ONCE m', 'INCR k', 'EXEC')).toEqual(['OK', 3]);
    expect(await run('ONCE u INCR other')).toMatch(/^NOPERM/);
    expect(await run('ONCE u DEL k')).toMatch(/^NOPERM/);
    expect(await run("ONCE u EVAL redis.call('DEL','k') 1 k")).toMatch(/ACL failure/);
  });
});

describe('a script', () => {
  it('is the same call by EVAL and EVALSHA, and NOSCRIPT leaves no record', async () => {
    const bySha = `ONCE t EVALSHA ${createHash('sha1').update(increment).digest('hex')} 1 k`;
    expect(await run(bySha)).toMatch(/^NOSCRIPT/);
    expect(await run(`ONCE t EVAL ${increment} 1 k`)).toBe(1);
    expect(await run('SCRIPT FLUSH', bySha)).toBe(1);
  });

  it.each([1, 3_000_000])('that fails after a write and %i rounds runs once', async (rounds) => {
    const call = `ONCE t EVAL redis.call('INCR','k')for_i=1,${rounds}_do_end_return{err='OOM_x'} 1 k`;
    expect([await run(call), await run(call), await run('GET k')]).toEqual(['OOM x', 'OOM x', '1']);
  });
});

describe('a transaction', () => {
  it('runs once with its reads, scripts and messages', async () => {
    const lines = ['INCR k', 'GET k', `EVAL ${increment} 1 k`, 'PUBLISH c m'];
    for (let i = 0; i < 2; i++) expect(await transaction(...lines)).toEqual(['OK', 1, '1', 2, 0]);
    expect(await transaction('INCR k')).toMatch(/other arguments/);
  });

  it('leaves no record if WATCH aborts it, and is not aborted once it has one', async () => {
    await run('WATCH k', 'SET k 5');
    expect(await transaction('INCR k')).toBeNull();
    await run('WATCH k');
    expect(await transaction('INCR k')).toEqual(['OK', 6]);
    await run('WATCH k', 'SET k 9');
    expect(await transaction('INCR k')).toEqual(['OK', 6]);
    expect(server.watches()).toBe(0);
  });

  it('has a reply that no setting of the node changes', async () => {
    await run('CONFIG SET hash-max-listpack-entries 0');
    expect(await transaction('HSET k f v', 'OBJECT ENCODING k')).toEqual(['OK', 1, 'listpack']);
  });

  it.each([
    'SELECT 1',
    'FLUSHALL',
    'BLPOP k 0',
    'OBJECT IDLETIME k',
    'MEMORY USAGE k',
    'ONCE u',
    'ONCE u INCR k',
  ])('is discarded for %s', async (line) => {
    expect(await transaction('INCR k', line)).toMatch(/^EXECABORT/);
    expect([await run('DBSIZE'), records().size]).toEqual([0, 0]);
  });
});

it('says why it refuses a call', async () => {
  const reasons = {
    ONCE: /wrong number/,
    'ONCE t': /first command in MULTI/,
    'ONCE  INCR k': /1 to 256 bytes/,
    'ONCE t EX 0 INCR k': /1 to 86400/,
    'ONCE t EX 86401 INCR k': /1 to 86400/,
    'ONCE t INCR': /wrong number .*'incr'/,
    'ONCE t NOTHING k': /unknown command/,
    'ONCE t GET k': /only reads/,
    'ONCE t BLPOP k 0': /blocks/,
    'ONCE t EVAL return 0': /no named key/,
    'ONCE t PUBLISH c m': /no named key/,
    'ONCE t ONCE u INCR k': /no named key/,
    'TOKEN a b INCR k': /unknown command/,
  };
  for (const [line, reason] of Object.entries(reasons)) expect(await run(line)).toMatch(reason);
  expect(await transaction()).toMatch(/needs a command with a key/);
});

it('shows the inner command to COMMAND GETKEYS and to feeds', async () => {
  expect(await run('COMMAND GETKEYS ONCE t EX 5 MSET a 1 b 2')).toEqual(['a', 'b']);
  await run('FEED CREATE f', 'ONCE t INCR k', 'ONCE t INCR k');
  expect(plainReply(await client.command('XLEN', '__feed__:f'))).toBe(1);
});

it('is refused by a log that has not enabled it yet', async () => {
  server.redis.context.keyspace.revision = revision.fifth;
  expect(await run('ONCE t INCR k')).toBe(notEveryMember);
});

describe('the form with EVAL', () => {
  it('shares its tokens with the plain form', async () => {
    expect(await run('EVAL ONCE 1 k t INCRBY k 30')).toBe(30);
    expect(await run('ONCE t INCRBY k 30')).toBe(30);
    expect(await run('eval once 1 k t EX 5 incrby k 30')).toBe(30);
  });

  it('uses the keys as a library has prefixed them, and leaves values alone', async () => {
    expect(await run('EVAL ONCE 2 app:a app:b t MSET a b b a')).toBe('OK');
    expect(await run('MGET app:a app:b a b')).toEqual(['b', 'a', null, null]);
    expect(await run(`EVAL ONCE 1 app:n u EVAL ${increment} 1 n`, 'GET app:n')).toBe('1');
    expect(await run('EVAL ONCE 2 app:z app:y v ZUNIONSTORE z 1 y')).toBe(0);
  });

  it('covers a transaction', async () => {
    expect(await run('MULTI', 'EVAL ONCE 1 k t', 'INCR k', 'EXEC')).toEqual(['OK', 1]);
    expect(await transaction('INCR k')).toEqual(['OK', 1]);
  });

  it.each([
    ['0 t INCR k', /needs numkeys/],
    ['1 k', /needs numkeys/],
    ['x k t INCR k', /needs numkeys/],
    ['1 other t INCR k', /must be those of its command/],
    ['1 k t RENAME k l', /must be those of its command/],
    ['1 k t GET k', /only reads/],
    ['1 k t NOSUCH k', /unknown command/],
    ['1 k t INCR', /wrong number/],
    ['1 k t', /first command in MULTI/],
  ])('refuses %s', async (rest, error) => {
    expect(await run(`EVAL ONCE ${rest}`)).toMatch(error);
    expect(await run('DBSIZE')).toBe(0);
  });
});

it('a node that is full of tokens says so', async () => {
  await run(...Array.from({ length: 2_000 }, (_, i) => `ONCE token${i} INCR k`));
  expect(await run('INFO memory')).toMatch(/kiwi_tokens:2000\r\nkiwi_tokens_bytes:\d{5}/);
  await run('CONFIG SET maxmemory 1');
  await until(() => server.redis.context.coordinator.memory.isFull);
  expect(await run('SET a b')).toMatch(/^OOM .* 2000 tokens of ONCE/);
  await run('CONFIG SET maxmemory 0');
  await until(async () => (await run('SET a b')) === 'OK');
});
