import { afterEach, describe, expect, it } from '@jest/globals';
import { revision } from '@kiwi/keyspace';
import { encodeCommand } from '@kiwi/resp-protocol';
import { plainReply } from '@kiwi/resp-protocol/testing';
import type { RespClient } from '@kiwi/resp-protocol/testing';
import { sha1 } from '@kiwi/scripting';
import { MemoryServer } from '../testing/memory-server.ts';
import { until } from '../testing/until.ts';

const mebibyte = 1024 * 1024;
const heapBytes = 8 * mebibyte;
const longName = (i: number, length = 20_000) => String(i).padStart(length, 'x');
const scriptOf = (i: number, length?: number) => `return ${i} --${longName(i, length)}`;

describe('what clients create besides data', () => {
  let server: MemoryServer;
  let clients: RespClient[] = [];

  async function connect(): Promise<(...args: string[]) => Promise<string>> {
    const client = await server.connect();
    clients.push(client);
    return async (...args) => {
      const reply = await client.command(...args);
      return reply.type === 'error' ? reply.line : JSON.stringify(plainReply(reply));
    };
  }

  async function start(capacity = heapBytes): ReturnType<typeof connect> {
    server = await MemoryServer.start({
      memoryCapacity: { heapBytes: capacity, totalBytes: Infinity },
    });
    return connect();
  }

  function disconnect(): void {
    for (const client of clients) void client.close();
    clients = [];
  }

  /** Repeats a call until it is refused for lack of memory, and returns the error. */
  async function untilRefused(call: (i: number) => Promise<string>): Promise<string> {
    for (let i = 0; i < 500; i++) {
      const reply = await call(i);
      if (reply.startsWith('OOM')) return reply;
    }
    return 'never refused';
  }

  const usedBytes = () => server.redis.context.memory.figures().clientStateBytes;

  afterEach(async () => {
    disconnect();
    await server.stop();
  });

  it.each<[string, number, string[], (i: number) => string[]]>([
    ['subscriptions', 1 / 4, ['PING'], (i) => ['SUBSCRIBE', longName(i)]],
    ['subscriptions', 1 / 4, ['PING'], (i) => ['PSUBSCRIBE', longName(i)]],
    ['subscriptions', 1 / 4, ['PING'], (i) => ['SSUBSCRIBE', longName(i)]],
    [
      'subscriptions',
      1 / 4,
      ['PING'],
      (i) => ['CLIENT', 'TRACKING', 'ON', 'BCAST', 'PREFIX', longName(i)],
    ],
    ['watched keys', 1 / 8, ['PING'], (i) => ['WATCH', longName(i)]],
    ['open transactions', 1 / 2, ['MULTI'], (i) => ['GET', longName(i)]],
  ])(
    'refuses more %s, and frees them with their connection (%#)',
    async (what, share, first, argsOf) => {
      const send = await start();
      const before = usedBytes();
      await send(...first);
      expect(await untilRefused((i) => send(...argsOf(i)))).toContain(`more ${what}`);
      expect((usedBytes() - before) / (share * heapBytes)).toBeCloseTo(0.97, 1);
      disconnect();
      await until(() => usedBytes() === before);
    },
  );

  it('refuses new scripts and libraries, but not known scripts, until SCRIPT FLUSH', async () => {
    const send = await start();
    expect(await untilRefused((i) => send('SCRIPT', 'LOAD', scriptOf(i)))).toContain('scripts');
    expect(await send('FUNCTION', 'LOAD', longName(0))).toMatch(/^OOM/);
    expect(await send('SCRIPT', 'LOAD', scriptOf(0))).toMatch(/^"\w{40}"$/);
    expect(await send('EVAL', scriptOf(999), '0')).toBe('999');
    expect(await send('INFO', 'memory')).toContain('number_of_cached_scripts:52');
    await send('SCRIPT', 'FLUSH');
    expect(await send('SCRIPT', 'LOAD', scriptOf(998))).toMatch(/^"\w{40}"$/);
  });

  it('counts the scripts that a transaction has yet to load', async () => {
    const send = await start();
    await send('MULTI');
    expect(await untilRefused((i) => send('SCRIPT', 'LOAD', scriptOf(i)))).toContain('scripts');
  });

  it('refuses more users and rules, but lets a user shrink', async () => {
    const send = await start();
    const add = (i: number) => send('ACL', 'SETUSER', `u${i}`, 'on', `~${longName(i)}`);
    expect(await untilRefused(add)).toContain('more users');
    expect(await send('ACL', 'SETUSER', 'u0', `~${longName(1, 30_000)}`)).toMatch(/^OOM/);
    expect(await send('ACL', 'SETUSER', 'u0', 'resetkeys')).toBe('"OK"');
    await send('ACL', 'DELUSER', 'u1');
    expect(await add(999)).toBe('"OK"');
  });

  it('refuses a large waiting command, but never a small one', async () => {
    const send = await start();
    await untilRefused((i) => send('WATCH', longName(i)));
    expect(await send('BLPOP', longName(0), '0.01')).toContain('waiting commands');
    expect(await send('BLPOP', 'queue', '0.01')).toBe('null');
  });

  it('ends a connection whose unfinished command takes too much', async () => {
    await start();
    const before = usedBytes();
    const [client] = clients as [RespClient];
    client.write(Buffer.from(`*1000\r\n${`$20000\r\n${longName(0)}\r\n`.repeat(210)}`));
    expect(await client.receive()).toMatchObject({
      line: expect.stringMatching(/^OOM.*unfinished/),
    });
    disconnect();
    await until(() => usedBytes() === before);
  });

  it('keeps the connection of an ordinary command that reaches a full node in pieces', async () => {
    const send = await start();
    const { ledger } = server.redis.context.coordinator.memory;
    await untilRefused((i) => send('SET', `k${i}`, longName(i, 100_000)));
    // The data may grow beyond the capacity, for example when the capacity falls.
    ledger.realHeapCapacity = heapBytes / 2;
    const [client] = clients as [RespClient];
    const before = usedBytes();
    const command = encodeCommand(['SET', 'large', longName(0, 500_000), 'EX', '100']);
    client.write(command.subarray(0, -5));
    await until(() => usedBytes() > before);
    client.write(command.subarray(-5));
    expect(await client.receive()).toMatchObject({
      line: expect.stringMatching(/^OOM command not allowed/),
    });
    expect(await send('EXISTS', 'k0')).toBe('1');
  });

  it('aborts the transaction after a refused WATCH', async () => {
    const send = await start();
    expect(await send('WATCH', longName(0, mebibyte))).toMatch(/^OOM/);
    for (const outcome of [/^EXECABORT/, /^\[1]$/]) {
      await send('MULTI');
      await send('INCR', 'n');
      expect(await send('EXEC')).toMatch(outcome);
    }
  });

  it('invalidates the oldest tracked keys when they take too much', async () => {
    const send = await start();
    const listen = await connect();
    await send('CLIENT', 'TRACKING', 'ON', 'REDIRECT', await listen('CLIENT', 'ID'));
    await listen('SUBSCRIBE', '__redis__:invalidate');
    for (let i = 0; i < 60; i++) await send('GET', longName(i));
    expect(server.redis.context.tracking.keyCount).toBe(51);
    expect(JSON.stringify(await clients[1]?.receive())).toContain(longName(0));
  });

  it('shares the heap with the data', async () => {
    const send = await start();
    await untilRefused((i) => send('SCRIPT', 'LOAD', scriptOf(i)));
    const { coordinator, keyspace } = server.redis.context;
    coordinator.memory.refresh();
    await untilRefused((i) => send('HSET', 'h', String(i), longName(i, 100_000)));
    expect(keyspace.heapBytes / heapBytes).toBeCloseTo(7 / 8, 1);
    expect(await send('ACL', 'SETUSER', 'operator', 'on')).toBe('"OK"');
  });

  it.each([
    [revision.first, '[1,1]'],
    [revision.second, '[0,1]'],
  ])('forgets large scripts of EVAL from the second revision on (%i)', async (rules, known) => {
    const send = await start(Infinity);
    server.redis.context.keyspace.revision = rules;
    const sources = [0, 1, 2, 3, 4].map((i) => scriptOf(i, 7 * mebibyte));
    for (const source of sources) await send('EVAL', source, '0');
    expect(await send('SCRIPT', 'EXISTS', ...sources.slice(0, 2).map(sha1))).toBe(known);
  });

  it('limits libraries by the memory that they fill, from the second revision on', async () => {
    const send = await start(Infinity);
    const loadOf = (i: number) => [
      ...['FUNCTION', 'LOAD'],
      `#!lua name=l${i}\nlocal s = '${'x'.repeat(1024)}' for i = 1, 12 do s = s .. s end
        redis.register_function('f${i}', function() return #s end)`,
    ];
    let count = 0;
    expect(await untilRefused(() => send(...loadOf(count++)))).toContain('128 MiB together');
    server.redis.context.keyspace.revision = revision.first;
    expect(await send(...loadOf(count))).toBe(`"l${count}"`);
  });

  it('limits the names of a client', async () => {
    const send = await start();
    const name = longName(0, 4097);
    expect(await send('CLIENT', 'SETNAME', name)).toContain('longer than 4096');
    expect(await send('CLIENT', 'SETINFO', 'LIB-VER', name)).toContain('longer than 4096');
    expect(await send('HELLO', '2', 'SETNAME', name)).toContain('longer than 4096');
    expect(await send('CLIENT', 'SETNAME', name.slice(1))).toBe('"OK"');
  });
});
