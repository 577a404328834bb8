import { afterEach, describe, expect, it, jest } from '@jest/globals';
import { SeededRandom } from '@kiwi/kernel/testing';
import { keySlot } from '@kiwi/keyspace';
import { MemoryServer, until } from '@kiwi/redis-server/testing';
import { plainReply } from '@kiwi/resp-protocol/testing';
import type { RespClient } from '@kiwi/resp-protocol/testing';
import { cancelFrame, countFrame } from '@kiwi/state-machine';
import { inSoak } from '@kiwi/test-needs';
import { SessionChannels } from '../forwarding/session-channels.ts';
import { MemoryShards } from '../testing/memory-shards.ts';
import { Retries } from './retries.ts';

let shards: MemoryShards;
/** A key of each shard, and another one of shard 0. */
let a: string, b: string, c: string, other: string;
const opened: { close(): Promise<unknown> }[] = [];

async function start(count = 3): Promise<void> {
  shards = await MemoryShards.start(count);
  shards.requestTimeoutMs = 5_000;
  opened.push({ close: () => shards.stop() });
  a = shards.keyOf(0);
  b = shards.keyOf(1);
  c = shards.keyOf(count - 1);
  other = shards.keyOf(0, 'other');
}

async function connect(server = shards.server(0)): Promise<RespClient> {
  const client = await server.connect();
  opened.push(client);
  return client;
}

const ask = async (client: RespClient, line: string) =>
  plainReply(await client.command(...line.split(' ')));
const pipeline = async (client: RespClient, ...lines: string[]) =>
  (await client.pipeline(lines.map((line) => line.split(' ')))).map(plainReply);
const slotsOf = (shard: number) => shards.coordinator(shard).stateMachine.slots;
const keysIn = (shard: number) => shards.server(shard).redis.context.keyspace.databases[0]?.size;

/** Goes on with a move up to and including a step. */
async function upTo(move: AsyncGenerator<string, void>, step = 'DROP'): Promise<void> {
  while ((await move.next()).value !== step);
}

afterEach(async () => {
  jest.restoreAllMocks();
  for (const one of opened.splice(0).reverse()) await one.close();
});

describe.each([
  ['the process of the source', 0, false],
  ['the process of the target', 1, false],
  ['another process', 2, false],
  ['another machine', 2, true],
])('a client of %s', (_, process, areRemote) => {
  async function client(): Promise<RespClient> {
    await start();
    shards.areRemote = areRemote;
    return connect(shards.server(process));
  }

  it('gets the replies of a pipeline in order, although some of its slots have left', async () => {
    const one = await client();
    await pipeline(one, `SET ${a} 1`, `SET ${other} x`);
    await upTo(shards.move(a, 0, 1));
    const replies = await pipeline(
      one,
      ...[`APPEND ${other} y`, `INCR ${a}`, 'PING', `GET ${a}`, `GET ${other}`, `INCR ${a}`],
      ...['MULTI', `INCR ${a}`, `GET ${a}`, 'EXEC', `MGET ${a} ${other} ${b}`],
    );
    expect(replies).toEqual([
      ...[2, 2, 'PONG', '2', 'xy', 3],
      ...['OK', 'QUEUED', 'QUEUED', [4, '4'], ['4', 'xy', null]],
    ]);
    expect([keysIn(0), keysIn(1)]).toEqual([1, 1]);
  });

  it('pipelines the reads of a group that do not block, also to a slot that has left', async () => {
    const one = await client();
    const ids = Array.from({ length: 100 }, (_, i) => `${i + 1}-0`);
    const adds = ids.map((id) => `XADD ${a} ${id} f v`);
    await pipeline(one, ...adds, `XGROUP CREATE ${a} g 0`);
    const readsOf = async (count: number) => {
      const read = `XREADGROUP GROUP g c COUNT 1 STREAMS ${a} >`;
      return pipeline(one, ...Array<string>(count).fill(read));
    };
    const { stateMachine } = shards.coordinator(0);
    const indexBefore = stateMachine.appliedIndex;
    const replies = await readsOf(90);
    expect(stateMachine.appliedIndex - indexBefore).toBeLessThan(45);
    await upTo(shards.move(a, 0, 1));
    replies.push(...(await readsOf(10)));
    expect(replies).toEqual(ids.map((id) => [[a, [[id, ['f', 'v']]]]]));
  });

  it('reads a frozen key, and writes it once the move has ended', async () => {
    const writer = await client();
    const reader = await connect(shards.server(process));
    await ask(writer, `SET ${a} 1`);
    const move = shards.move(a, 0, 1);
    await upTo(move, 'last PIECE');
    const written = pipeline(writer, `INCR ${a}`, `GET ${a}`);
    expect(await ask(reader, `GET ${a}`)).toBe('1');
    await upTo(move);
    expect(await written).toEqual([2, '2']);
  });

  it('goes on waiting in the new shard of its key', async () => {
    const waiter = await client();
    const pusher = await connect();
    const popped = ask(waiter, `BLPOP ${a} 0`);
    await until(() => shards.coordinator(0).stateMachine.waiters.size === 1);
    await upTo(shards.move(a, 0, 1));
    await until(() => shards.coordinator(1).stateMachine.waiters.size === 1);
    await ask(pusher, `RPUSH ${a} job`);
    expect(await popped).toEqual([a, 'job']);
  });

  it('fails a transaction whose watched key has moved, even if it has come back', async () => {
    const one = await client();
    for (const returns of [true, false]) {
      await ask(one, `WATCH ${a}`);
      await upTo(shards.move(a, 0, 1));
      if (returns) await upTo(shards.move(a, 1, 0));
      expect((await pipeline(one, 'MULTI', `SET ${a} 1`, 'EXEC')).at(-1)).toBeNull();
      expect(await ask(one, `GET ${a}`)).toBeNull();
    }
    await ask(one, `WATCH ${a}`);
    expect((await pipeline(one, 'MULTI', `SET ${a} 1`, 'EXEC')).at(-1)).toEqual(['OK']);
  });

  it('lists every key once at each step of a move', async () => {
    const one = await client();
    const keys = [a, b, c, other].sort();
    await ask(one, `MSET ${keys.join(' v ')} v`);
    const move = shards.move(a, 0, 1);
    for (const step of ['FREEZE', 'last PIECE', 'ACTIVATE', 'DROP']) {
      await upTo(move, step);
      const [size, listed, scanned] = await pipeline(one, 'DBSIZE', 'KEYS *', 'SCAN 0 COUNT 99');
      expect([size, (listed as string[]).sort()]).toEqual([4, keys]);
      expect(scanned).toEqual(['0', expect.arrayContaining(keys)]);
      expect((scanned as string[][])[1]).toHaveLength(4);
    }
  });
});

it('publishes a message only after an earlier script whose slot was frozen meanwhile', async () => {
  await start();
  const publisher = await connect();
  const subscriber = await connect();
  await ask(subscriber, 'SUBSCRIBE news');
  const script = (text: string) => [
    'EVAL',
    `return redis.call('PUBLISH','news','${text}')`,
    '1',
    a,
  ];
  const plain = (text: string) => ['PUBLISH', 'news', text];
  // A script that has had to wait makes a connection put its later messages into the log.
  await publisher.pipeline([script('1'), plain('2'), script('3')]);
  const move = shards.move(a, 0, 1);
  const staleTable = jest.spyOn(SessionChannels.prototype, 'takeTable');
  staleTable.mockImplementation(function (this: SessionChannels) {
    return this.table;
  });
  const turnedBack = jest.spyOn(Retries.prototype, 'local');
  await upTo(move, 'FREEZE');
  const published = publisher.pipeline([script('4'), plain('5')]);
  await until(() => turnedBack.mock.calls.length > 0);
  staleTable.mockRestore();
  await upTo(move);
  await published;
  const texts: unknown[] = [];
  while (texts.length < 5) texts.push((plainReply(await subscriber.receive()) as string[])[2]);
  expect(texts).toEqual(['1', '2', '3', '4', '5']);
});

it('gives up a command whose slot stays frozen, and has not run it', async () => {
  await start();
  const client = await connect();
  await upTo(shards.move(a, 0, 1), 'FREEZE');
  shards.requestTimeoutMs = 30;
  const [refusal, pong] = await pipeline(client, `SET ${a} 1`, 'PING');
  expect([refusal, pong]).toEqual([
    { line: expect.stringMatching(/^CLUSTERDOWN .* not executed/) },
    'PONG',
  ]);
  await shards.coordinator(0).commit(cancelFrame.of({ number: slotsOf(0).epoch }));
  expect(await ask(client, `GET ${a}`)).toBeNull();
});

it('does not count the time that a command spends behind earlier ones of its pipeline', async () => {
  await start(4);
  const forwarder = await shards.addForwarder();
  const { clock } = forwarder.redis.context;
  let nowMs = clock.now();
  jest.spyOn(clock, 'now').mockImplementation(() => nowMs);
  const turnedBack = jest.spyOn(Retries.prototype, 'forwarded');
  const moves = [shards.move(a, 0, 1), shards.move(c, 3, 2)];
  for (const move of moves) await upTo(move, 'FREEZE');

  const client = await connect(forwarder);
  client.write(Buffer.from(`INCR ${a}\r\nINCR ${c}\r\n`));
  await until(() => turnedBack.mock.calls.length === 2);
  for (const move of moves) {
    nowMs += 0.6 * shards.requestTimeoutMs;
    await upTo(move);
    expect(plainReply(await client.receive())).toBe(1);
  }
});

it('lets a wait end at its first deadline', async () => {
  await start();
  const popped = ask(await connect(), `BLPOP ${a} 60`);
  await until(() => shards.coordinator(0).stateMachine.waiters.size === 1);
  await new Promise((resolve) => setTimeout(resolve, 5));
  await upTo(shards.move(a, 0, 1));
  const { waiters } = shards.coordinator(1).stateMachine;
  await until(() => waiters.size === 1);
  expect(Number(waiters.list()[0]?.args.at(-1))).toBeLessThan(60);
  await ask(await connect(), `RPUSH ${a} job`);
  await popped;
});

it('ends a wait for a frozen key with CLIENT UNBLOCK', async () => {
  await start();
  const waiter = await connect();
  const id = String(await ask(waiter, 'CLIENT ID'));
  await upTo(shards.move(a, 0, 1), 'FREEZE');
  const popped = ask(waiter, `BLPOP ${a} 0`);
  await until(() => shards.server(0).redis.context.sessions.get(Number(id))?.isBlocked === true);
  expect(await ask(await connect(), `CLIENT UNBLOCK ${id}`)).toBe(1);
  expect(await popped).toBeNull();
});

it('cancels a move for FLUSHALL, and waits until its copy is gone', async () => {
  await start();
  const client = await connect();
  await ask(client, `MSET ${a} 1 ${b} 2`);
  await upTo(shards.move(a, 0, 1), 'last PIECE');
  await ask(client, 'DBSIZE');
  shards.requestTimeoutMs = 50;
  expect(await ask(client, 'FLUSHALL')).toEqual({ line: expect.stringMatching(/^CLUSTERDOWN/) });
  expect(slotsOf(0).outgoing?.phase).toBe('cancelled');
  expect(await ask(client, `MGET ${a} ${b}`)).toEqual(['1', '2']);
});

it('tells a client that tracks a key when the key leaves', async () => {
  await start();
  const client = await connect();
  await pipeline(client, 'HELLO 3', 'CLIENT TRACKING ON', `GET ${a}`);
  await upTo(shards.move(a, 0, 1), 'RELEASE');
  expect(plainReply(await client.receive())).toEqual(['invalidate', [a]]);
});

it('refuses and divides nothing once one shard is left', async () => {
  await start(2);
  const client = await connect(shards.server(1));
  expect(await ask(client, `RENAME ${a} ${b}`)).toEqual({
    line: expect.stringMatching(/^CROSSSLOT/),
  });
  await ask(client, `SET ${b} 1`);
  await upTo(shards.move({ first: 8192, last: 16_383 }, 1, 0));
  await shards.coordinator(0).commit(countFrame.of({ count: 1, after: slotsOf(1).epoch }));
  expect(await ask(client, `GET ${b}`)).toBe('1');
  expect(await pipeline(client, `RENAME ${b} ${a}`, 'MULTI', 'KEYS *', 'FLUSHALL', 'EXEC')).toEqual(
    [...['OK', 'OK', 'QUEUED', 'QUEUED'], [[a], 'OK']],
  );
});

it.each([...Array(inSoak(60, 3)).keys()])(
  'answers random pipelines as one node does, with seed %i',
  async (seed) => {
    await start();
    shards.areRemote = seed % 3 === 0;
    const alone = await MemoryServer.start();
    opened.push({ close: () => alone.stop() });
    const random = new SeededRandom(seed);
    const keys = [a, b, c, other];
    const owners = new Map(keys.map((key) => [key, key === other ? 0 : keys.indexOf(key)]));
    const key = () => random.pick(keys);
    const kinds = [
      () => [`APPEND ${key()} ${random.below(10)}`],
      () => [`GET ${key()}`],
      () => [`MGET ${key()} ${key()} ${key()}`],
      () => [`MSET ${key()} ${random.below(10)} ${key()} ${random.below(10)}`],
      () => [`DEL ${key()} ${key()}`],
      (one = key()) => ['MULTI', `APPEND ${one} t`, `GET ${one}`, 'EXEC'],
      () => ['PING'],
    ];
    const client = await connect();
    const model = await connect(alone);
    let isMoving = true;
    const moves = (async () => {
      for (let round = 0; round < 25; round++) {
        const moved = keys[round % keys.length] as string;
        const from = owners.get(moved) as number;
        owners.set(moved, (from + 1 + (round % 2)) % 3);
        await upTo(shards.move(moved, from, owners.get(moved) as number));
      }
      isMoving = false;
    })();
    while (isMoving) {
      const lines = Array.from({ length: random.integer(1, 12) }, () =>
        random.pick(kinds)(),
      ).flat();
      const [replies, expected] = await Promise.all(
        [client, model].map((one) => pipeline(one, ...lines)),
      );
      expect({ lines, replies }).toEqual({ lines, replies: expected });
    }
    await moves;
    expect(slotsOf(owners.get(a) as number).isOpen(keySlot(a), true)).toBe(true);
  },
);
