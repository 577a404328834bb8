import { afterAll, afterEach, beforeAll, beforeEach, describe, expect, it } from '@jest/globals';
import type { Users } from '@kiwi/access-control';
import { SeededRandom } from '@kiwi/kernel/testing';
import { setParameters } from '@kiwi/redis-server';
import { MemoryServer, until } from '@kiwi/redis-server/testing';
import { encodeCommand } from '@kiwi/resp-protocol';
import { plainReply } from '@kiwi/resp-protocol/testing';
import type { RespClient } from '@kiwi/resp-protocol/testing';
import { MemoryShards } from '../testing/memory-shards.ts';
import type { StreamEnd } from '../testing/stream-pair.ts';

let shards: MemoryShards;
let forwarder: MemoryServer;
let alone: MemoryServer;
/** A key of each shard. The client is connected to the process of `a`. */
let a: string, b: string, c: string;
let client: RespClient;
const clients: RespClient[] = [];

async function connect(server = shards.server(0)): Promise<RespClient> {
  clients.push(await server.connect());
  return clients.at(-1) as RespClient;
}

const ask = async (one: RespClient, ...args: string[]) => plainReply(await one.command(...args));
const run = (...args: string[]) => ask(client, ...args);
const pipeline = async (...commands: string[][]) =>
  (await client.pipeline(commands)).map(plainReply);
const error = (pattern: RegExp) => ({ line: expect.stringMatching(pattern) });
const runIn = async (shard: number, ...args: string[]) =>
  ask(await connect(shards.server(shard)), ...args);

/** Opens the client's stream to the shard of `b`, and holds back what arrives over it. */
async function holdRepliesOfB(): Promise<StreamEnd> {
  await run('DEL', `{${b}}unused`);
  const stream = shards.streams[1] as StreamEnd;
  stream.hold(true);
  return stream;
}

beforeAll(async () => {
  shards = await MemoryShards.start(3);
  alone = await MemoryServer.start();
  forwarder = await shards.addForwarder();
  a = shards.keyOf(0);
  b = shards.keyOf(1);
  c = shards.keyOf(2);
});

beforeEach(async () => {
  await runIn(0, 'FLUSHALL');
  client = await connect();
});

afterEach(async () => {
  shards.unreachable.clear();
  shards.areRemote = false;
  Object.assign(shards.server(0).settings, { crossSlot: 'divide', mode: 'proxy' });
  await Promise.all(clients.splice(0).map((one) => one.close()));
});

afterAll(() => Promise.all([shards.stop(), alone.stop()]));

describe('a command with independent keys', () => {
  it.each([
    ['2', 'a member'],
    ['3', 'a member'],
    ['3', 'a forwarder'],
  ])('gets the bytes that one node sends, in RESP%s through %s', async (protocol, process) => {
    const random = new SeededRandom(Number(protocol));
    const key = () => `${random.pick(['k', '\xff\r\n', '{t}'])}${random.below(4)}`;
    const some = (one: () => string[]) => Array.from({ length: random.integer(0, 6) }, one).flat();
    const value = () => random.pick(['', '$1\r\n', '-ERR\r\n', `v${random.below(99)}`]);
    const kinds = [
      () => [
        random.pick(['MGET', 'mget', 'DEL', 'UNLINK', 'EXISTS', 'TOUCH']),
        ...some(() => [key()]),
      ],
      () => ['MSET', ...some(() => [key(), value()]), ...(random.chance(0.1) ? [key()] : [])],
      () => ['JSON.MGET', ...some(() => [key()]), random.pick(['$.n', '.n', '$[', '.none'])],
      () => ['JSON.SET', key(), '$', `{"n":${random.below(99)}}`],
      () => ['APPEND', key(), 'x'],
      () => (random.chance(0.1) ? ['SELECT', String(random.below(2))] : ['GET', key()]),
    ];
    const commands = Array.from({ length: 600 }, () => random.pick(kinds)());
    const repliesOf = async (server: MemoryServer) => {
      const one = await connect(server);
      await one.pipeline([['HELLO', protocol], ['FLUSHALL']]);
      const replies = await Promise.all(commands.map((args) => one.raw(args)));
      return replies.map((reply, i) => `${commands[i]?.join(' ')}: ${reply.toString('latin1')}`);
    };
    const server = process === 'a member' ? shards.server(0) : forwarder;
    expect(await repliesOf(server)).toEqual(await repliesOf(alone));
  });

  it('carries values that arrive in many pieces', async () => {
    const one = '\r\n\xff$'.repeat(100_000);
    const other = '*2\r\n'.repeat(70_000);
    await run('MSET', a, one, b, other);
    const values = (await run('MGET', b, a, c, b)) as string[];
    expect(values.map((value) => [one, other, null].indexOf(value))).toEqual([1, 0, 2, 1]);
  });

  it('runs once in each of its shards, however many slots it has there', async () => {
    const keys = [0, 1].flatMap((shard) => ['x', 'y', 'z'].map((p) => shards.keyOf(shard, p)));
    for (const shard of [0, 1, 2]) await runIn(shard, 'CONFIG', 'RESETSTAT');
    await run('UNLINK', ...keys);
    const callsIn = (shard: number) =>
      shards.server(shard).redis.context.commands.find('unlink')?.calls;
    expect([0, 1, 2].map(callsIn)).toEqual([1, 1, 0]);
  });

  it('holds up neither its other parts nor later commands while a shard is slow', async () => {
    const slow = await holdRepliesOfB();
    const replies = pipeline(
      ['MSET', b, '1', a, '1', c, '1'],
      ['MGET', a, b],
      ['INCR', a],
      ['INCR', c],
    );
    const other = await connect();
    await until(async () => String(await ask(other, 'MGET', a, c)) === '2,2');
    slow.hold(false);
    expect(await replies).toEqual(['OK', ['1', '1'], 2, 2]);
  });

  it('has one reply for CLIENT REPLY SKIP to drop', async () => {
    const commands = [
      ['CLIENT', 'REPLY', 'SKIP'],
      ['MSET', a, '1', b, '2'],
      ['MGET', b, a],
    ];
    client.write(Buffer.concat(commands.map(encodeCommand)));
    expect(plainReply(await client.receive())).toEqual(['2', '1']);
  });

  it('shows its parts to a monitor, which cannot send one itself', async () => {
    const monitor = await connect();
    await monitor.command('MONITOR');
    expect(await ask(monitor, 'MSET', a, '1', b, '1')).toEqual(error(/^ERR Replica can't/));
    await run('EXISTS', a, b);
    const lines = [await monitor.receive(), await monitor.receive()].map(plainReply);
    expect(lines.map((line) => String(line).split('] ')[1]).sort()).toEqual(
      [`"EXISTS" "${a}"`, `"EXISTS" "${b}"`].sort(),
    );
  });
});

describe('a divided command that fails', () => {
  const partial = (cause: string) =>
    error(new RegExp(`^INDETERMINATE .* only some shards; shard 1 answered: ${cause}`));

  it('is indeterminate if it has written somewhere, and otherwise an error', async () => {
    shards.unreachable.add(1).add(2);
    expect(await run('MSET', a, '1', b, '1')).toEqual(partial('CLUSTERDOWN'));
    expect(await pipeline(['MSET', b, '1', c, '1'], ['MGET', a, b], ['GET', a])).toEqual([
      error(/^CLUSTERDOWN .* not executed/),
      error(/^CLUSTERDOWN .* shard 1/),
      '1',
    ]);
  });

  it('is indeterminate if one shard is out of memory', async () => {
    await runIn(1, 'SET', b, 'old');
    const { context } = shards.server(1).redis;
    const { memory } = context.coordinator;
    setParameters(context, ['CONFIG', 'SET', 'maxmemory', '1']);
    await until(() => memory.isFull);
    const reply = await run('MSET', a, '1', b, '1');
    setParameters(context, ['CONFIG', 'SET', 'maxmemory', '0']);
    await until(() => !memory.isFull);
    expect([reply, await run('MGET', a, b)]).toEqual([partial('OOM'), ['1', 'old']]);
  });

  it('is indeterminate if one part is refused and the other is lost', async () => {
    const stream = await holdRepliesOfB();
    shards.unreachable.add(2);
    const reply = run('MSET', c, '1', b, '1');
    await until(() => stream.hasArrivals);
    stream.cut();
    expect(await reply).toEqual(partial('INDETERMINATE'));
  });

  it('runs no part twice when it continues at another member', async () => {
    shards.areRemote = true;
    await run('MSET', a, '1', b, '1');
    const stream = await holdRepliesOfB();
    const reply = run('DEL', a, b);
    await until(() => stream.hasArrivals);
    await runIn(1, 'SET', b, 'later');
    stream.cut();
    expect([await reply, await run('MGET', a, b)]).toEqual([2, [null, 'later']]);
  });
});

describe('no part runs', () => {
  const refusal = (advice: string) =>
    error(new RegExp(`^CROSSSLOT Keys in request don't hash to the same slot. ${advice}`));

  afterEach(async () => {
    expect(await runIn(0, 'GET', a)).toBeNull();
  });

  it('if the user lacks one of the keys', async () => {
    const users = shards.server(0).redis.context.shards?.users.copy as Users;
    users.set(users.changed('alice', ['on', 'nopass', `~${a}`, '+@all'], null));
    expect(await run('AUTH', 'alice', 'any')).toBe('OK');
    expect(await run('MSET', a, '1', b, '1')).toEqual(error(/^NOPERM/));
  });

  it('if kiwi-cross-slot is refuse, even within a shard', async () => {
    await run('CONFIG', 'SET', 'kiwi-cross-slot', 'refuse');
    expect(await run('MSET', a, '1', b, '1')).toEqual(refusal('Send one command per slot'));
    expect(await run('MGET', a, shards.keyOf(0, 'x'))).toEqual(refusal('Send one command'));
    expect(await run('MSET', b, '1', `{${b}}2`, '2')).toBe('OK');
  });

  it('for a client that finds the shards itself', async () => {
    shards.server(0).settings.mode = 'redirect';
    expect(await run('MSET', a, '1', b, '1')).toEqual(refusal('Send one command per slot'));
  });

  it('in a transaction', async () => {
    expect(await pipeline(['MULTI'], ['SET', a, '1'], ['DEL', b, c], ['EXEC'])).toEqual([
      'OK',
      'QUEUED',
      refusal('Send the command outside MULTI'),
      error(/^EXECABORT/),
    ]);
  });

  it('of a command that promises all or nothing', async () => {
    const replies = await pipeline(
      ['MSETNX', a, '1', b, '1'],
      ['MSETEX', '2', a, '1', b, '1'],
      ['JSON.MSET', a, '$', '1', b, '$', '1'],
    );
    expect(replies).toEqual(Array(3).fill(refusal('They are used together')));
  });
});

describe('a client that caches the values of a divided read', () => {
  const invalidated = async () => ((await client.receive().then(plainReply)) as string[][])[1];

  it('is told of changes in each shard, if it has asked for that', async () => {
    await pipeline(['HELLO', '3'], ['CLIENT', 'TRACKING', 'ON', 'OPTIN']);
    const others = [0, 1].map((shard) => shards.keyOf(shard, 'x'));
    await pipeline(['CLIENT', 'CACHING', 'YES'], ['MGET', a, b, c], ['MGET', ...others]);
    for (const key of [...others, a, b, c]) await runIn(1, 'SET', key, '1');
    const keys = [await invalidated(), await invalidated(), await invalidated()];
    expect(keys.flat().sort()).toEqual([a, b, c].sort());
  });

  it.each([
    ['its own shard', 0, []],
    ['its own shard, in mode BCAST', 0, ['BCAST']],
    ['another shard', 2, []],
  ])('gets an old value of %s before its invalidation', async (_, shard, options) => {
    const key = shards.keyOf(shard);
    await pipeline(['HELLO', '3'], ['CLIENT', 'TRACKING', 'ON', ...options]);
    const slow = await holdRepliesOfB();
    const order: string[] = [];
    const events = [
      run('MGET', key, b).then((values) => order.push(JSON.stringify(values))),
      invalidated().then((keys) => order.push(String(keys))),
    ];
    await until(() => slow.hasArrivals);
    await runIn(shard, 'SET', key, 'new');
    await runIn(shard, 'PING');
    slow.hold(false);
    await Promise.all(events);
    expect(order).toEqual(['[null,null]', key]);
  });
});
