import { once } from 'node:events';
import { connect } from 'node:net';
import { afterEach, describe, expect, it } from '@jest/globals';
import { until } from '@kiwi/redis-server/testing';
import { plainReply } from '@kiwi/resp-protocol/testing';
import { MemoryShards } from './testing/memory-shards.ts';

let shards: MemoryShards;
afterEach(() => shards.stop());

/** The keys `a` and `b` are in other shards than the client's process. */
const pipelines = [
  ['SET a 1', 'SELECT 0', 'SET b 1'],
  ['GET a', 'PUBLISH c 1', 'SET b 1'],
  ['SET a 1', 'MULTI', 'SET b 1', 'EXEC'],
  ['SET a 1', 'DBSIZE', 'SELECT 0', 'GET a', 'SELECT 0', 'SET b 1'],
  [...Array<string>(19).fill('SET a 1'), 'SET b 1'],
];

describe.each(['destroy', 'resetAndDestroy'] as const)('a client that closes with %s', (close) => {
  /** Returns the value of `b` once the session has ended. */
  async function sendAndClose(lines: readonly string[]): Promise<unknown> {
    shards = await MemoryShards.start(4);
    const keys: Record<string, string> = { a: shards.keyOf(1), b: shards.keyOf(2) };
    const { port, redis } = shards.server(0);
    const { sessions } = redis.context;
    const socket = connect(port, '127.0.0.1');
    socket.write(`GET ${keys['a']}\r\n`);
    await once(socket, 'data');
    const bytesIn = () => [...sessions][0]?.traffic.bytesIn;
    const bytesBefore = bytesIn();
    shards.streams[1]?.hold(true);
    const text = lines.map((line) => `${line}\r\n`).join('');
    socket.write(text.replaceAll(/\b[ab]\b/g, (name) => keys[name] as string));
    await until(() => bytesIn() !== bytesBefore);
    await once(socket[close](), 'close');
    shards.streams[1]?.hold(false);
    await until(() => sessions.size === 0);
    const client = await shards.server(0).connect();
    return plainReply(await client.command('GET', keys['b'] as string));
  }

  it.each(pipelines)('has all its commands run: %s, %s, %s', async (...lines) => {
    expect(await sendAndClose(lines)).toBe('1');
  });

  it('has none run from the first that blocks', async () => {
    expect(await sendAndClose(['SET a 1', 'BLPOP list 0', 'SET b 1'])).toBeNull();
  });
});
