import { afterAll, afterEach, beforeAll, beforeEach, describe, expect, it } from '@jest/globals';
import { MemoryServer, until } from '@kiwi/redis-server/testing';
import { plainReply } from '@kiwi/resp-protocol/testing';
import type { RespClient } from '@kiwi/resp-protocol/testing';
import { MemoryShards } from '../testing/memory-shards.ts';
import type { StreamEnd } from '../testing/stream-pair.ts';

let shards: MemoryShards;
let forwarder: MemoryServer;
let alone: MemoryServer;
/** It is connected to the process of shard 0. */
let client: RespClient;
const clients: RespClient[] = [];

async function connect(server = shards.server(0)): Promise<RespClient> {
  clients.push(await server.connect());
  return clients.at(-1) as RespClient;
}

/** Commands are separated by commas. The words a, b and c stand for a key of shard 0, 1 and 2. */
function commandsOf(text: string): string[][] {
  const argOf = (word: string) => (/^[abc]$/.test(word) ? shards.keyOf('abc'.indexOf(word)) : word);
  return text.split(', ').map((command) => command.split(' ').map(argOf));
}

const repliesTo = async (text: string, one = client) =>
  (await one.pipeline(commandsOf(text))).map(plainReply);
const lastReplyTo = async (text: string, one = client) => (await repliesTo(text, one)).at(-1);
const error = (pattern: RegExp) => ({ line: expect.stringMatching(pattern) });

function setCrossSlot(crossSlot: MemoryServer['settings']['crossSlot']): void {
  for (const { settings } of [shards.server(0), forwarder]) settings.crossSlot = crossSlot;
}

/** Opens the client's stream to shard 1, and holds back what arrives over it. */
async function holdRepliesOfB(): Promise<StreamEnd> {
  await client.command('DEL', shards.keyOf(1, 'unused'));
  const stream = shards.streams[1] as StreamEnd;
  stream.hold(true);
  return stream;
}

async function expectRepliesOfOneNode(commands: string): Promise<void> {
  const before = 'FLUSHALL, SELECT 1, SET a old, SET c old';
  const after = 'MGET a b c, PERSIST a, PERSIST b, PERSIST c, DBSIZE';
  for (const protocol of ['2', '3']) {
    const repliesOf = async (server: MemoryServer) => {
      const one = await connect(server);
      await one.command('HELLO', protocol);
      return one.pipeline(commandsOf(`${before}, MULTI, ${commands}, EXEC, ${after}`));
    };
    const expected = await repliesOf(alone);
    expect(await repliesOf(shards.server(0))).toEqual(expected);
    expect(await repliesOf(forwarder)).toEqual(expected);
  }
}

async function expectRefusal(commands: string, advice = /./): Promise<void> {
  const replies = await repliesTo(`${commands}, EXEC`);
  const refusal = replies.find((reply) => typeof reply === 'object');
  expect([refusal, refusal]).toEqual([error(/^CROSSSLOT/), error(advice)]);
  expect(await repliesTo('DBSIZE, EXEC')).toEqual([0, error(/without MULTI/)]);
}

beforeAll(async () => {
  shards = await MemoryShards.start(3);
  alone = await MemoryServer.start();
  forwarder = await shards.addForwarder();
});

beforeEach(async () => {
  await repliesTo('FLUSHALL', await connect());
  client = await connect();
});

afterEach(async () => {
  shards.unreachable.clear();
  shards.areRemote = false;
  shards.server(0).settings.mode = 'proxy';
  setCrossSlot('divide');
  await Promise.all(clients.splice(0).map((one) => one.close()));
});

afterAll(() => Promise.all([shards.stop(), alone.stop()]));

describe('a transaction of one MSET and the expiries of its keys', () => {
  it.each([
    ["Django's set_many", 'MSET b 1 a 2 c 3, EXPIRE b 300, EXPIRE a 300, EXPIRE c 300'],
    ['the same without a timeout', 'MSET b 1 a 2 c 3'],
    ['the same with a timeout of 0', 'MSET a 1 b 2, EXPIRE a 0, EXPIRE b 0'],
    ['an expiry that fails', 'mset a 1 b 2 a 3, pexpire b never, pexpire a 300000'],
  ])('gets the replies of one node: %s', (_, commands) => expectRepliesOfOneNode(commands));

  it('is indeterminate if it has written somewhere, and otherwise an error', async () => {
    shards.unreachable.add(1).add(2);
    expect(await lastReplyTo('MULTI, MSET a 1 b 1, EXPIRE a 300, EXPIRE b 300, EXEC')).toEqual(
      error(/^INDETERMINATE .* only some shards; shard 1 answered: CLUSTERDOWN/),
    );
    expect(await repliesTo('GET a, PERSIST a')).toEqual(['1', 1]);
    expect(await lastReplyTo('MULTI, MSET b 1 c 1, EXEC')).toEqual(error(/^CLUSTERDOWN/));
  });

  it('runs no part twice when it continues at another member', async () => {
    shards.areRemote = true;
    const stream = await holdRepliesOfB();
    const reply = lastReplyTo('MULTI, MSET a 1 b 1, EXPIRE a 300, EXPIRE b 300, EXEC');
    const other = await connect(shards.server(1));
    await until(async () => (await lastReplyTo('GET b', other)) === '1');
    await repliesTo('SET b later', other);
    stream.cut();
    expect([await reply, await lastReplyTo('GET b')]).toEqual([['OK', 1, 1], 'later']);
  });

  it('is refused if the setting or the mode forbids division', async () => {
    setCrossSlot('refuse');
    await expectRefusal('MULTI, MSET a 1 b 1');
    setCrossSlot('divide');
    await repliesTo('MULTI, MSET a 1 b 1');
    setCrossSlot('refuse');
    expect(await lastReplyTo('EXEC')).toEqual(error(/^CROSSSLOT/));
    setCrossSlot('divide-multi');
    shards.server(0).settings.mode = 'redirect';
    await expectRefusal('MULTI, MSET a 1 b 1');
    await expectRefusal(`MULTI, SET a 1, SET ${shards.keyOf(0, 'x')} 1`);
  });
});

describe.each([
  ["Keyv's setMany", 'SET b 1, SET a 2 PX 300000, SET c 3, SET b 4'],
  ["Keyv's deleteMany", 'UNLINK b, UNLINK a, UNLINK c, UNLINK a'],
  ["Keyv's hasMany", 'EXISTS c, EXISTS b, EXISTS a'],
  ["django-redis's set_many", 'SET a 1 PX 300000, SET b 2 PX 300000'],
  ["django-redis's delete_pattern", 'DEL a, DEL b'],
  ['a series of SETEX', 'SETEX a 300 1, PSETEX b 0 2, SETEX c 300 3'],
])('%s', (_, commands) => {
  it('is refused by default, with the name of the setting', () =>
    expectRefusal(`MULTI, ${commands}`, /server.cross_slot to divide-multi/));

  it('gets the replies of one node with divide-multi', async () => {
    setCrossSlot('divide-multi');
    await expectRepliesOfOneNode(commands);
  });
});

describe('with divide-multi', () => {
  beforeEach(() => setCrossSlot('divide-multi'));

  it.each([
    'WATCH a, MULTI, MSET a 1 b 1',
    'WATCH b, MULTI, SET a 1, SET b 1',
    'MULTI, MSET a 1 b 1, EXPIRE a 300',
    'MULTI, MSET a 1 b 1, EXPIRE a 300, EXPIRE c 300',
    'MULTI, MSET a 1 b 1, EXPIRE a 300, EXPIRE b 300 NX',
    'MULTI, MSET a 1 b 1, INCR a, INCR b',
    'MULTI, MSET a 1 b 1 c',
    'MULTI, MSET a 1, MSET b 1',
    'MULTI, SET a 1, MSET b 1 c 1',
    'MULTI, MGET a b',
    'MULTI, GET a, GET b',
    'MULTI, SET a 1, DEL b',
    'MULTI, SET a 1, SET b 1 NX',
    'MULTI, SET a 1, SET b 1 IFEQ 0',
    'MULTI, SET a 1, SET b 1, PUBLISH news 1',
    'MULTI, DECRBY a 10, INCRBY b 10',
  ])('nothing runs of %s', (commands) => expectRefusal(commands));

  it('a read fails as a whole', async () => {
    shards.unreachable.add(1);
    expect(await lastReplyTo('MULTI, EXISTS a, EXISTS b, EXEC')).toEqual(error(/^CLUSTERDOWN/));
  });

  it('a client that caches is told of changes in each shard', async () => {
    const keys = [shards.keyOf(0), shards.keyOf(0, 'x'), shards.keyOf(1)];
    await repliesTo('HELLO 3, CLIENT TRACKING ON');
    await repliesTo(`MULTI, ${keys.map((key) => `EXISTS ${key}, `).join('')}EXEC`);
    const other = await connect();
    for (const key of keys) {
      await other.command('SET', key, '1');
      expect(plainReply(await client.receive())).toEqual(['invalidate', [key]]);
    }
  });
});
