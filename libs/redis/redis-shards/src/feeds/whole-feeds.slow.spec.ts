import { afterEach, beforeEach, describe, expect, it } from '@jest/globals';
import type { Users } from '@kiwi/access-control';
import { MemoryServer, until } from '@kiwi/redis-server/testing';
import { plainReply } from '@kiwi/resp-protocol/testing';
import type { RespClient } from '@kiwi/resp-protocol/testing';
import { MemoryShards } from '../testing/memory-shards.ts';

type Entry = [id: string, fields: string[]];

let shards: MemoryShards;
let alone: MemoryServer;
let server: MemoryServer;
let client: RespClient;
const clients: RespClient[] = [];

async function connect(): Promise<RespClient> {
  clients.push(await server.connect());
  return clients.at(-1) as RespClient;
}

const run = async (line: string, on = client) => plainReply(await on.command(...line.split(' ')));
const error = (pattern: RegExp) => ({ line: expect.stringMatching(pattern) });
const keysOf = (entries: unknown) => (entries as Entry[]).map(([, fields]) => fields[3]);
const entriesOf = (reply: unknown) => (reply as [string, Entry[]][] | null)?.[0]?.[1] ?? [];

async function info(name = 'f'): Promise<Record<string, unknown>> {
  const facts = (await run(`FEED INFO ${name}`)) as string[];
  return Object.fromEntries(facts.flatMap((one, i) => (i % 2 === 0 ? [[one, facts[i + 1]]] : [])));
}

/** Writes keys of all shards. A read between them makes the order of their ids certain. */
async function write(count: number): Promise<string[]> {
  const keys = Array.from({ length: count }, (_, i) => shards.keyOf(i % 3, `k${i}:`));
  for (const key of keys)
    await client.pipeline([
      ['SET', key, 'v'],
      ['FEED', 'INFO', 'f'],
    ]);
  return keys;
}

/** Resolves when the call waits. Its reply comes later. */
async function waiting(line: string): Promise<{ reply: Promise<unknown> }> {
  const reply = run(line, await connect());
  const sessions = () => [...server.redis.context.sessions];
  await until(() => sessions().some(({ waitsForClient }) => waitsForClient));
  await run('FEED INFO f');
  return { reply };
}

beforeEach(async () => {
  shards = await MemoryShards.start(3, {}, [1]);
  alone = await MemoryServer.start();
});

afterEach(async () => {
  await Promise.all(clients.splice(0).map((one) => one.close()));
  await Promise.all([shards.stop(), alone.stop()]);
});

describe.each([
  ['one node', () => Promise.resolve(alone)],
  ['a shard', () => Promise.resolve(shards.server(1))],
  ['a process that only forwards', () => shards.addForwarder()],
])('a feed at %s', (_, serverOf) => {
  beforeEach(async () => {
    server = await serverOf();
    client = await connect();
    expect(await run('FEED CREATE f PREFIX k')).toBe('OK');
  });

  it('is read from the last id on, in pages of any size', async () => {
    const keys = await write(20);
    for (const count of [1, 7]) {
      const entries: Entry[] = [];
      while (entries.length < keys.length) {
        const id = entries.at(-1)?.[0] ?? '0';
        entries.push(...entriesOf(await run(`XREAD COUNT ${count} STREAMS __feed__:f ${id}`)));
      }
      expect(keysOf(entries)).toEqual(keys);
    }
    expect(await run('XLEN __feed__:f')).toBe(20);
    expect(keysOf(await run('XRANGE __feed__:f - +'))).toEqual(keys);
    expect(keysOf(await run('XREVRANGE __feed__:f + - COUNT 2'))).toEqual([keys[19], keys[18]]);
    expect(keysOf(entriesOf(await run('XREAD STREAMS __feed__:f +')))).toEqual([keys[19]]);
    expect(await run('XREAD STREAMS __feed__:f $')).toBeNull();
  });

  it('wakes a reader that waits, and ends its wait at a time-out or when it is dropped', async () => {
    expect(await run('XREAD BLOCK 20 STREAMS __feed__:f 0')).toBeNull();
    const first = await waiting(
      `XREAD BLOCK 0 STREAMS __feed__:f ${String((await info())['position'])}`,
    );
    const keys = await write(1);
    expect(keysOf(entriesOf(await first.reply))).toEqual(keys);
    const second = await waiting('XREAD BLOCK 0 STREAMS __feed__:f $');
    expect(await run('FEED DROP f')).toBe('OK');
    expect(await second.reply).toEqual(error(/^ERR There is no feed 'f'/));
    expect(await run('FEED LIST')).toEqual([]);
  });

  it('tells a reader and a group that have missed records', async () => {
    await run('FEED CREATE small MAXBYTES 100');
    const { position, streams } = (await info('small')) as { position: string; streams: string[] };
    const [part = ''] = streams;
    const key = shards.keyOf(0);
    expect(await run(`XGROUP CREATE ${part} g 0`)).toBe('OK');
    const { reply } = await waiting(`XREAD BLOCK 0 STREAMS __feed__:small ${position}`);
    await run(`SET ${key} ${'x'.repeat(100)}`);
    expect(await reply).toEqual(error(/^TRIMMED \d+-\d+ /));
    await run(`SET ${key} y`);
    expect(await run(`XREADGROUP GROUP g c STREAMS ${part} >`)).toEqual(error(/^TRIMMED/));
    expect((await info('small'))['groups']).toEqual([
      ['stream', part, 'name', 'g', 'pending', 0, 'lag', 1, 'trimmed', 1],
    ]);
    await run(`XGROUP SETID ${part} g 0`);
    const [[id = ''] = []] = entriesOf(await run(`XREADGROUP GROUP g c STREAMS ${part} >`));
    expect(await run(`XACK ${part} g ${id}`)).toBe(1);
  });

  it('takes new limits', async () => {
    await write(6);
    expect(await run('FEED ALTER f MAXBYTES 1mb')).toBe('OK');
    expect(await info()).toMatchObject({ maxbytes: 2 ** 20, length: 6 });
    await run('FEED ALTER f MAXBYTES 1');
    expect(await run('XLEN __feed__:f')).toBe(0);
  });

  it('serves a group that waits', async () => {
    const part = ((await info())['streams'] as string[])[0];
    await run(`XGROUP CREATE ${part} g $`);
    const { reply } = await waiting(`XREADGROUP GROUP g c BLOCK 0 STREAMS ${part} >`);
    const keys = await write(1);
    expect(keysOf(entriesOf(await reply))).toEqual(keys);
  });

  it.each([
    ['XREAD STREAMS __feed__:none 0', /^ERR There is no feed 'none'/],
    ['XREAD STREAMS __feed__:f 99999999999999', /^ERR The id is beyond the clock/],
    ['XREAD STREAMS __feed__:f 1', /^TRIMMED/],
    ['XREAD STREAMS __feed__:f x', /^ERR Invalid stream ID/],
    ['XREAD STREAMS __feed__:f other 0 0', /other streams/],
    ['XADD __feed__:f * a b', /^ERR .*'xadd'/],
    ['XTRIM __feed__:f:0 MAXLEN 0', /^ERR Only Kiwi writes/],
    ['XLEN __feed__:f:7', /^ERR .*'__feed__:f/],
    ['FEED CREATE f PREFIX k', /already exists$/],
    ['FEED CREATE f', /already exists with other options$/],
    ['FEED CREATE a:b', /^ERR The name/],
    ['FEED CREATE g VALUES 1mb', /^ERR VALUES must be a size from 0 to 64kb/],
    ['FEED CREATE g EVENTS added', /^ERR EVENTS must be/],
    ['FEED CREATE g PREFIX', /^ERR syntax error at 'PREFIX'/],
    ['FEED ALTER none TTL 1', /^ERR There is no feed/],
    ['FEED DROP none', /^ERR There is no feed/],
  ])('refuses %s', async (line, pattern) => {
    expect(await run(line)).toEqual(error(pattern));
  });

  it('belongs to its database, which may be pinned', async () => {
    await run('SELECT 1');
    expect(await run('FEED CREATE f')).toEqual(error(/already exists in database 0/));
    expect(await run('XLEN __feed__:f')).toEqual(error(/belongs to database 0/));
    await run('FEED CREATE jobs');
    await run('MSET a 1 b 2');
    expect(keysOf(await run('XRANGE __feed__:jobs - +'))).toEqual(['a', 'b']);
    expect(await info('jobs')).toMatchObject({ streams: ['__feed__:jobs'], length: 2 });
    expect(await run('FEED LIST')).toEqual(['jobs']);
  });

  it('is only for users who may read its whole prefix', async () => {
    await write(1);
    const stream = ((await info())['streams'] as string[])[1] ?? '__feed__:f';
    const { context } = server.redis;
    const users = (context.shards?.users.copy ?? context.coordinator.stateMachine.users) as Users;
    const outcomes: boolean[] = [];
    for (const [i, keys] of [
      '%R~k*',
      '~*',
      '~k1*',
      '~k',
      '%W~k*',
      '~__feed__:*',
      '~k\\*',
    ].entries()) {
      users.set(users.changed(`u${i}`, ['on', '>p', '+@read', keys], null));
      const reader = await connect();
      await run(`AUTH u${i} p`, reader);
      const replies = [
        await run('XRANGE __feed__:f - +', reader),
        await run(`XRANGE ${stream} - +`, reader),
      ];
      expect(Array.isArray(replies[0])).toBe(Array.isArray(replies[1]));
      if (!Array.isArray(replies[0])) expect(replies[0]).toEqual(error(/^NOPERM/));
      outcomes.push(Array.isArray(replies[0]));
    }
    expect(outcomes).toEqual([true, true, false, false, false, false, false]);
  });
});

it('one merged read names no more feeds than a cluster can have', async () => {
  server = shards.server(0);
  client = await connect();
  await run('FEED CREATE f');
  const read = (times: number) =>
    `XREAD STREAMS${' __feed__:f'.repeat(times)}${' 0'.repeat(times)}`;
  expect(await run(read(64))).toBeNull();
  expect(await run(read(65))).toEqual(error(/^ERR With shards, one XREAD reads up to 64 feeds/));
});

it('a shard that cannot be reached stops the whole feed', async () => {
  server = shards.server(0);
  client = await connect();
  await run('FEED CREATE f');
  shards.unreachable.add(2);
  expect(await run('XREAD STREAMS __feed__:f 0', await connect())).toEqual(error(/^CLUSTERDOWN/));
  expect(await run('FEED CREATE g', await connect())).toEqual(error(/^INDETERMINATE/));
  shards.unreachable.clear();
  // Shard 0 has had it since the first attempt, and the retry waits for the copies.
  expect(await run('FEED CREATE g')).toEqual(error(/already exists/));
  expect(await run('XLEN __feed__:g')).toBe(0);
});
