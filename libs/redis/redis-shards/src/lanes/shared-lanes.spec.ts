import { afterEach, beforeEach, describe, expect, it } from '@jest/globals';
import { until } from '@kiwi/redis-server/testing';
import { plainReply } from '@kiwi/resp-protocol/testing';
import type { RespClient } from '@kiwi/resp-protocol/testing';
import { MemoryShards } from '../testing/memory-shards.ts';
import { laneReplyBytesMax } from './shared-lane.ts';

let shards: MemoryShards;
/** A key of shard 1. The clients are connected to shard 0. */
let key: string;
const clients: RespClient[] = [];

beforeEach(async () => {
  shards = await MemoryShards.start(2);
  shards.requestTimeoutMs = 5_000;
  key = shards.keyOf(1);
});
afterEach(async () => {
  for (const client of clients.splice(0)) await client.close();
  await shards.stop();
});

const ask = async (client: RespClient, line: string) =>
  plainReply(await client.command(...line.split(' ')));
const pipeline = async (client: RespClient, lines: readonly string[]) =>
  (await client.pipeline(lines.map((line) => line.split(' ')))).map(plainReply);
const routingOf = (shard: number) => shards.server(shard).redis.context.shards?.routing;
const proxyCount = () => routingOf(1)?.sessions.length;

async function connect(...first: readonly string[]): Promise<RespClient> {
  const client = await shards.server(0).connect();
  clients.push(client);
  await pipeline(client, first);
  return client;
}

/** Two clients open the lanes for reads and for writes. */
async function openLanes(...first: readonly string[]): Promise<void> {
  for (const line of [`EXISTS ${key}`, `DEL {${key}}none`]) {
    for (let i = 0; i < 2; i++) await ask(await connect(...first), line);
  }
}

describe('clients of one process', () => {
  it('need no proxies of their own for simple commands', async () => {
    await openLanes();
    const before = proxyCount();
    for (let i = 1; i <= 20; i++) {
      const client = await connect();
      expect(await ask(client, `INCR ${key}`)).toBe(i);
      expect(await ask(client, `GET ${key}`)).toBe(String(i));
    }
    expect(proxyCount()).toBe(before);
  });

  it('have their own while they are few', async () => {
    shards.busyClientsMin = 5;
    const counts = [];
    for (let i = 0; i < 7; i++) {
      await ask(await connect(), `GET ${key}`);
      counts.push(proxyCount());
    }
    // The fifth client opens the lane, and does not wait for it.
    expect(counts).toEqual([1, 2, 3, 4, 6, 6, 6]);
  });

  it.each([
    ['a wait', [], 'BLPOP KEY 0.001'],
    ['a write with a long reply', [], 'SET KEY v GET'],
    ['a large request', [], `SET KEY ${'v'.repeat(20_000)}`],
    ['a tracked read', ['HELLO 3', 'CLIENT TRACKING ON'], 'GET KEY'],
  ])('have one for %s', async (_, first, line) => {
    await openLanes(...first.slice(0, 1));
    const before = proxyCount() ?? 0;
    await ask(await connect(...first), line.replace('KEY', key));
    expect(proxyCount()).toBe(before + 1);
  });

  it('get their own replies from interleaved pipelines, with errors in their places', async () => {
    await openLanes();
    await ask(await connect(), `SET ${key} text`);
    const counting = [1, 2, 3].map(async (id) => {
      const own = `INCRBY {${key}}${id} ${id}`;
      return pipeline(await connect(), [own, own, `INCRBY ${key} 1`, own, `INCRBY ${key}`, own]);
    });
    const notInteger = { line: 'ERR value is not an integer or out of range' };
    const arity = { line: "ERR wrong number of arguments for 'incrby' command" };
    expect(await Promise.all(counting)).toEqual(
      [1, 2, 3].map((id) => [id, 2 * id, notInteger, 3 * id, arity, 4 * id]),
    );
  });

  it('keep their protocols', async () => {
    await openLanes();
    await openLanes('HELLO 3');
    await ask(await connect(), `HSET ${key} f v`);
    expect(await ask(await connect(), `HGETALL ${key}`)).toEqual(['f', 'v']);
    expect(await ask(await connect('HELLO 3'), `HGETALL ${key}`)).toEqual(new Map([['f', 'v']]));
  });

  it('all get their replies when one of them reads more than a lane carries', async () => {
    const value = 'v'.repeat(laneReplyBytesMax / 2);
    await ask(await connect(), `SET ${key} ${value}`);
    await openLanes();
    const [large, small] = await Promise.all([connect(), connect()]);
    const [values, lengths] = await Promise.all([
      pipeline(large, new Array<string>(8).fill(`GET ${key}`)),
      pipeline(small, new Array<string>(8).fill(`STRLEN ${key}`)),
    ]);
    expect(values.filter((one) => one === value)).toHaveLength(8);
    expect(lengths).toEqual(new Array(8).fill(value.length));
  });

  it('leave no lane behind', async () => {
    await openLanes();
    for (const client of clients) await client.close();
    await until(() => proxyCount() === 2);
    for (let tick = 0; tick < 200; tick++) shards.tick();
    await until(() => proxyCount() === 0);
  });
});
