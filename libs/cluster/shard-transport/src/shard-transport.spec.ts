import { once } from 'node:events';
import { connect, createServer } from 'node:net';
import type { AddressInfo, Server, Socket } from 'node:net';
import { setImmediate } from 'node:timers/promises';
import { afterEach, beforeEach, expect, it } from '@jest/globals';
import { realClock, realRandomness } from '@kiwi/kernel';
import type { Clock } from '@kiwi/kernel';
import { previousRelease } from '@kiwi/rpc';
import type { ShardStream } from '@kiwi/sharding';
import type { LinkIdentity } from './handshake.ts';
import { ShardTransport, unusedMs } from './shard-transport.ts';
import type { LinkAddress } from './shard-transport.ts';

const transports: ShardTransport[] = [];
let server: Server;
let address: LinkAddress;
let onSession: (stream: ShardStream) => void;

function transportOf(identity: Partial<LinkIdentity> = {}, clock = realClock): ShardTransport {
  const transport = new ShardTransport({
    clock,
    random: realRandomness,
    connect: ({ host, port }) => connect(port, host),
    identity: () => ({
      clusterId: 'c',
      shardCount: 2,
      shard: 0,
      secrets: ['s'],
      release: previousRelease,
      ...identity,
    }),
    secureContext: () => null,
    onSession: (stream) => onSession(stream),
    onCall: (method, argument) =>
      method === 'echo' ? argument : Promise.reject(new Error(method)),
    onFailure: () => undefined,
  });
  transports.push(transport);
  return transport;
}

const echo = (from: ShardTransport, value: unknown, to = address) =>
  from.call(to, 'echo', value, 30_000);

function outcomeOf(stream: ShardStream): Promise<{ bytes: number; isOrderly: boolean }> {
  let bytes = 0;
  return new Promise((resolve) =>
    stream.listen({
      data: ({ length }) => (bytes += length),
      closed: (isOrderly) => resolve({ bytes, isOrderly }),
    }),
  );
}

beforeEach(async () => {
  const dialed = transportOf({ shard: 1 });
  server = createServer((socket) => dialed.attach(socket)).listen(0, '127.0.0.1');
  await once(server, 'listening');
  address = {
    host: '127.0.0.1',
    port: (server.address() as AddressInfo).port,
    shard: 1,
    isLocal: true,
  };
});
afterEach(() => {
  for (const transport of transports.splice(0)) transport.stop();
  server.close();
});

it('a call returns the result or the error of its handler', async () => {
  const transport = transportOf({ secrets: ['new', 's'] });
  expect(await echo(transport, { text: 'ü\n' })).toEqual({ text: 'ü\n' });
  await expect(transport.call(address, 'broken', null, 30_000)).rejects.toThrow('broken');
});

it.each([
  ['as JSON', 'x'],
  ['although its JSON has over 64 MiB', '\0'],
])('a call carries a large message %s', async (_, character) => {
  // A line feed ends only a message that is a line.
  const sources = [character.repeat(11 * 2 ** 20), '\n'.repeat(2 ** 21), 'ü€'];
  const answer = (await echo(transportOf(), sources)) as string[];
  expect(answer.map((source, i) => source === sources[i])).toEqual([true, true, true]);
});

it('a stream learns that the other process is alive, and that it has read everything', async () => {
  const opened = new Promise<ShardStream>((resolve) => (onSession = resolve));
  const near = transportOf().open(address);
  let bytes = 0;
  near.listen({ data: ({ length }) => (bytes += length), closed: () => undefined });
  const far = await opened;
  await new Promise<void>((resolve) => far.probe(resolve));
  far.write(Buffer.alloc(3_000_000));
  expect(await new Promise((resolve) => far.whenRead(() => resolve(bytes)))).toBe(3_000_000);
});

it.each([false, true])('a stream whose reader leaves, expecting more: %s', async (isExpecting) => {
  const opened = new Promise<ShardStream>((resolve) => (onSession = resolve));
  const transport = transportOf();
  const near = transport.open(address);
  near.listen({ data: () => near.abort(isExpecting), closed: () => undefined });
  const far = await opened;
  const openedLater = new Promise<ShardStream>((resolve) => (onSession = resolve));
  transport.open(address);
  const neighbour = await openedLater;
  let isRead = false;
  far.write('job');
  far.whenRead(() => (isRead = true));
  await new Promise<void>((resolve) => neighbour.whenRead(resolve));
  expect(isRead).toBe(!isExpecting);
});

it.each([
  [{ secrets: ['wrong'] }, 'another cluster.secret'],
  [{ secrets: [] }, 'another cluster.secret'],
  [{ clusterId: 'other' }, 'belongs to another cluster'],
  [{ shardCount: 3 }, 'was founded with 2 shards, not 3'],
  [{ pinnedDatabases: [0, 2] }, 'pinned_databases = [], and this machine has [0, 2]'],
])('a process with %j is refused, and learns why', async (identity, reason) => {
  await expect(echo(transportOf(identity), 1)).rejects.toThrow(reason);
});

it.each([
  { shardCount: 3, isJoining: true },
  { pinnedDatabases: [1], hasLoggedPins: true },
])('a process with %j gets a link', async (identity) => {
  expect(await echo(transportOf(identity), 1)).toBe(1);
});

it('a process of Kiwi 1.3 gets no stream, and the caller learns why', async () => {
  const older = transportOf({ shard: 1, release: '1.3' });
  server
    .removeAllListeners('connection')
    .on('connection', (socket: Socket) => older.attach(socket));
  let streams = 0;
  onSession = () => void streams++;
  const transport = transportOf();
  const outcome = outcomeOf(transport.open(address));
  await expect(echo(transport, 1)).rejects.toThrow('it runs Kiwi 1.3, but 2.0 needs 1.4');
  expect([streams, (await outcome).isOrderly]).toEqual([0, true]);
});

it('the port of another shard is not used', async () => {
  const wrong = { ...address, shard: 0, isLocal: false };
  await expect(echo(transportOf(), 1, wrong)).rejects.toThrow('its port for shard 1');
});

it('a paused stream holds back its sender, but no other stream', async () => {
  const bytes = 5 * 1024 * 1024;
  const senders: ShardStream[] = [];
  onSession = (stream) => {
    senders.push(stream);
    stream.write(Buffer.alloc(bytes));
    stream.end();
  };
  const transport = transportOf();
  const stream = transport.open(address);
  const outcome = outcomeOf(stream);
  stream.pause();
  for (let i = 0; i < 10; i++) await echo(transport, i);
  expect(senders[0]?.unsentBytes).toBe(bytes - 1024 * 1024);
  stream.resume();
  expect(await outcome).toEqual({ bytes, isOrderly: true });
});

it('a lost connection leaves a stream in doubt, and one that never came about does not', async () => {
  onSession = () => transports[0]?.stop();
  expect(await outcomeOf(transportOf().open(address))).toEqual({ bytes: 0, isOrderly: false });
  expect(await outcomeOf(transportOf({ secrets: [] }).open(address))).toEqual({
    bytes: 0,
    isOrderly: true,
  });
});

it('a link is closed when it has only carried calls and is unused, which is no failure', async () => {
  const looks: (() => void)[] = [];
  const look = () => looks.shift()?.();
  const clock: Clock = {
    ...realClock,
    schedule: (delayMs, callback) => {
      if (delayMs !== unusedMs) return realClock.schedule(delayMs, callback);
      looks.push(callback);
      return () => undefined;
    },
  };
  const sockets: Socket[] = [];
  server.on('connection', (socket) => sockets.push(socket));
  const transport = transportOf({}, clock);
  await echo(transport, 1);
  look();
  await echo(transport, 2);
  expect(sockets).toHaveLength(1);

  // The end of the last call may still be on its way.
  const closed = once(sockets[0] as Socket, 'close');
  for (; looks.length > 0; await setImmediate()) look();
  await closed;
  expect(transport.hasFailed(address)).toBe(false);

  onSession = (stream) => stream.end();
  await outcomeOf(transport.open(address));
  for (let i = 0; i < 3; i++) look();
  await echo(transport, 3);
  expect(sockets).toHaveLength(2);
});
