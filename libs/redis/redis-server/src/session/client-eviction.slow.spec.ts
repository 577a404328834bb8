import { afterEach, describe, expect, it } from '@jest/globals';
import { encodeCommand } from '@kiwi/resp-protocol';
import { SlowSocket } from '../testing/slow-socket.ts';
import { VirtualServers } from '../testing/virtual-servers.ts';

const mebibyte = 1024 * 1024;
const nodeOf512MiB = { heapBytes: 156 * mebibyte, totalBytes: 269 * mebibyte };
const nodeOf2GiB = { heapBytes: 732 * mebibyte, totalBytes: 1344 * mebibyte };
const smallNode = { heapBytes: 64 * mebibyte, totalBytes: 100 * mebibyte };

const servers = new VirtualServers();
afterEach(() => servers.stopAll());

const times = <T>(count: number, create: (i: number) => T) =>
  Array.from({ length: count }, (_, i) => create(i));
const textOf = (bytes: number, i = 0) => String(i).padEnd(bytes, 'x');
const bulk = (text: string) => `$${text.length}\r\n${text}\r\n`;
const closed = (clients: readonly SlowSocket[]) => clients.map(({ destroyed }) => destroyed);

async function start(memoryCapacity = nodeOf512MiB) {
  const { server, time, ask } = await servers.start({ memoryCapacity });
  const { coordinator, statistics } = server.redis.context;
  const run = async (line: string) => (await ask(line)).received;
  const connect = (...lines: string[]) => new SlowSocket(server.redis, ...lines);
  return {
    run,
    connect,
    statistics,
    unreadMiB: () => coordinator.memory.limitOutput().bytes / mebibyte,
    wait: async (seconds: number) => {
      for (let i = 0; i < 10 * seconds; i++) await time.advance(100);
    },
    /** Sends commands with a text of 10 kB, twenty in each turn. */
    flood: async (count: number, lineOf = (text: string) => `PUBLISH c ${text}`) => {
      await run('PING');
      for (let sent = 0; sent < count; sent += 20) {
        connect(...times(20, (i) => lineOf(textOf(10_000, sent + i)))).accept();
        await time.advance(1);
      }
      await run('PING');
    },
  };
}

describe('subscribers that do not read', () => {
  it('share each message, stop no write, and get everything when they read again', async () => {
    const { run, connect, flood, unreadMiB } = await start(nodeOf2GiB);
    const [first, ...others] = times(150, () => connect('SUBSCRIBE c'));
    await flood(1_600);
    expect(unreadMiB()).toBeLessThan(16 + 150 / 2);
    expect(await run('SET a 1')).toBe('+OK\r\n');
    expect(closed(others)).not.toContain(true);
    for (const other of others) other.destroy();
    first?.accept();
    await run('PING');
    const all = times(1_600, (i) => encodeCommand(['message', 'c', textOf(10_000, i)]));
    expect(first?.received.endsWith(`:1\r\n${all.join('')}`)).toBe(true);
    expect(unreadMiB()).toBe(0);
  });

  it('make a cache evict no key', async () => {
    const { run, connect, flood, wait } = await start();
    await run('CONFIG SET maxmemory-policy allkeys-lru');
    for (let i = 0; i < 100; i++) {
      await run(`MSET ${times(1_000, (j) => `${i}:${j} ${textOf(300)}`).join(' ')}`);
    }
    times(20, () => connect('SUBSCRIBE c'));
    await flood(2_800);
    await wait(1);
    expect(await run('DBSIZE')).toBe(':100000\r\n');
  });
});

it.each([
  ['subscriber', ['SUBSCRIBE c'], (text: string) => `PUBLISH c ${text}`],
  ['monitor', ['MONITOR'], (text: string) => `EXISTS ${text}`],
  ['tracking client', ['HELLO 3', 'CLIENT TRACKING ON BCAST'], (text: string) => `SET ${text} 1`],
])('a %s that is behind is disconnected, and one that reads stays', async (_, lines, lineOf) => {
  const { connect, flood, unreadMiB, statistics } = await start(smallNode);
  const clients = [connect(...lines), connect(...lines), connect(...lines).accept()];
  await flood(500, lineOf);
  expect(unreadMiB()).toBeLessThan(7);
  await flood(2_000, lineOf);
  expect(closed(clients)).toEqual([true, true, false]);
  expect([statistics.evictedClients, unreadMiB()]).toEqual([2, 0]);
});

it('input behind blocking commands stops no write, and runs when they end', async () => {
  const { run, connect, wait } = await start(smallNode);
  const clients = times(120, () => connect('BLPOP jobs 0').accept());
  await wait(0.1);
  const exists = encodeCommand(['EXISTS', textOf(10_000)]);
  for (const client of clients) times(90, () => client.push(exists));
  await wait(1);
  expect(await run(`RPUSH jobs ${times(120, () => 'job').join(' ')}`)).toBe(':120\r\n');
  await wait(2);
  const replies = `*2\r\n${bulk('jobs')}${bulk('job')}${':0\r\n'.repeat(90)}`;
  expect(clients.map(({ received }) => received)).toEqual(times(120, () => replies));
});

describe('clients that do not read their replies', () => {
  const value = textOf(200_000);

  it.each([100, 3_000])('are slowed down when 50 of them send %i GETs', async (count) => {
    const { run, connect, unreadMiB } = await start();
    await run(`SET k ${value}`);
    const clients = times(50, () => connect(...times(count, () => 'GET k')));
    expect(await run('SET a 1')).toBe('+OK\r\n');
    expect(await run('GET k')).toHaveLength(bulk(value).length);
    expect(unreadMiB()).toBeLessThan(45);
    expect(closed(clients)).not.toContain(true);
    const reader = clients[49]?.accept(100 * bulk(value).length);
    for (let i = 0; i < 20; i++) await run('PING');
    expect(reader?.received.startsWith(bulk(value).repeat(100))).toBe(true);
  });

  /** Sends 20 MB worth of GETs, and then commands of 10 kB in chunks that split them. */
  async function longPipeline(count: number) {
    const node = await start(smallNode);
    await node.run(`SET k ${value}`);
    const client = node.connect(...times(100, () => 'GET k'));
    await node.wait(0.1);
    const rest = Buffer.concat(times(count, (i) => encodeCommand(['ECHO', textOf(10_000, i)])));
    for (let at = 0; at < rest.length; at += 7_001) client.push(rest.subarray(at, at + 7_001));
    return { ...node, client };
  }

  it('may send a whole pipeline first, and then get its replies in order', async () => {
    const { client, wait, unreadMiB } = await longPipeline(500);
    await wait(8);
    expect([client.readableLength, client.destroyed]).toEqual([0, false]);
    client.accept();
    await wait(5);
    const echoes = times(500, (i) => bulk(textOf(10_000, i))).join('');
    expect(client.received === bulk(value).repeat(100) + echoes).toBe(true);
    expect(unreadMiB()).toBe(0);
  });

  it('are disconnected, and not left waiting, if that pipeline exceeds the limit', async () => {
    const { client, wait, run, unreadMiB } = await longPipeline(5_000);
    await wait(3);
    expect(unreadMiB()).toBeLessThan(30);
    expect(await run('SET a 1')).toBe('+OK\r\n');
    await wait(5);
    expect(client.destroyed).toBe(true);
  });

  it('are disconnected for that input even if their unread reply is short', async () => {
    const { connect, wait, unreadMiB } = await start(smallNode);
    const client = connect('PING', 'BLPOP missing 0');
    await wait(0.1);
    for (let i = 0; i < 5_000; i++) client.push(encodeCommand(['ECHO', textOf(10_000)]));
    await wait(8);
    expect([client.destroyed, unreadMiB()]).toEqual([true, 0]);
  });

  it('are disconnected within the turn if their replies are those of writes', async () => {
    const { run, connect, unreadMiB, statistics } = await start(smallNode);
    await run(`SET k ${value}`);
    times(20, () => connect(...times(100, () => 'GETEX k')));
    expect(await run('SET a 1')).toBe('+OK\r\n');
    expect(statistics.evictedClients).toBeGreaterThan(10);
    expect(unreadMiB()).toBeLessThan(140);
  });

  it('lose their connections in the order of their backlogs, unless they are exempt', async () => {
    const { run, connect, wait } = await start(nodeOf2GiB);
    await run(`SET k ${textOf(mebibyte)}`);
    await run(`SETRANGE huge ${100 * mebibyte} x`);
    const clients = [
      connect('GET k'),
      connect('GET huge'),
      connect('CLIENT NO-EVICT ON', 'MGET huge k'),
    ];
    await wait(8);
    expect(closed(clients)).toEqual([false, true, false]);
  });
});

it('a client may take its time over one reply that exceeds the limit', async () => {
  const { run, connect, wait, flood } = await start(smallNode);
  await run(`SETRANGE k ${48 * mebibyte - 1} x`);
  const reader = connect('GET k');
  const subscriber = connect('SUBSCRIBE c');
  await flood(60);
  subscriber.accept();
  for (let i = 0; i < 13; i++) {
    await wait(3);
    reader.accept(4 * mebibyte);
  }
  expect(closed([reader, subscriber])).toEqual([false, false]);
  expect(reader.received).toHaveLength(48 * mebibyte + 13);
});

describe('maxmemory-clients', () => {
  it.each([
    ['a reply', ['GET k']],
    ['messages', ['SUBSCRIBE c']],
    ['a transaction', ['MULTI', ...times(200, () => `SET k ${textOf(10_000)}`)]],
  ])('spares the others when an exempt client exceeds it with %s', async (_, lines) => {
    const { run, connect, flood, wait } = await start();
    await run(`SET k ${textOf(2_000_000)}`);
    await run('CONFIG SET maxmemory-clients 1mb');
    const clients = [connect('PING').accept(), connect('CLIENT NO-EVICT ON', ...lines)];
    await flood(200);
    clients.push(connect('GET k'));
    await wait(1);
    expect(closed(clients)).toEqual([false, false, true]);
  });

  it.each([
    ['maxmemory-clients 1mb', true],
    ['maxmemory-clients 1% maxmemory 100mb', true],
    ['maxmemory-clients 5% maxmemory 100mb', false],
    ['maxmemory-clients 1%', false],
  ])('with %s, a client with 2 MB of output or input is evicted: %s', async (pairs, isEvicted) => {
    const { run, connect } = await start();
    await run(`SET k ${textOf(2_000_000)}`);
    await run(`CONFIG SET ${pairs}`);
    const queued = times(200, () => `SET k ${textOf(10_000)}`);
    const clients = [connect('PING'), connect('GET k'), connect('MULTI', ...queued)];
    await run('PING');
    expect(closed(clients)).toEqual([false, isEvicted, isEvicted]);
    expect(await run('INFO stats')).toContain(`evicted_clients:${isEvicted ? 2 : 0}\r`);
    await run('CONFIG RESETSTAT');
    expect(await run('INFO stats')).toContain('evicted_clients:0\r');
  });
});
