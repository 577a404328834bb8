import { connect, createServer, Socket } from 'node:net';
import type { AddressInfo, Server } from 'node:net';
import { afterEach, beforeEach, describe, expect, it } from '@jest/globals';
import { realClock } from '@kiwi/kernel';
import { RespClient } from '@kiwi/resp-protocol/testing';
import { MemoryProcess } from '@kiwi/rpc/testing';
import { realProcess } from '../environment/process-view.ts';
import { SessionRegistry } from '../session/session-registry.ts';
import { defaultSettings } from '../settings.ts';
import { ServerStatistics } from '../statistics/server-statistics.ts';
import { MemoryServer } from '../testing/memory-server.ts';
import { until } from '../testing/until.ts';
import { PendingConnections } from './pending-connections.ts';
import { PortMultiplexer } from './port-multiplexer.ts';

/** A node's port that allows one client. */
describe('connections with an unknown protocol', () => {
  let server: MemoryServer;
  let listener: Server;
  let port: number;
  const sockets: Socket[] = [];
  beforeEach(async () => {
    server = await MemoryServer.start({ settings: { maxclients: 1 } });
    const { redis } = server;
    const multiplexer = new PortMultiplexer(
      {
        resp: (socket) => redis.attach(socket),
        grpc: (socket) => socket.destroy(),
        http: (socket) => void socket.resume().end('HTTP/1.1 200 OK\r\n\r\n'),
      },
      redis.context.pendingConnections,
    );
    listener = createServer({ allowHalfOpen: true }, (socket) => multiplexer.accept(socket));
    await new Promise<void>((resolve) => listener.listen(0, '127.0.0.1', resolve));
    port = (listener.address() as AddressInfo).port;
  });
  afterEach(async () => {
    for (const socket of sockets.splice(0)) socket.destroy();
    await new Promise((resolve) => listener.close(resolve));
    await server.stop();
  });

  /** Returns what the server sends until it closes the connection. */
  function dial(text = ''): Promise<string> {
    const socket = connect({ port, host: '127.0.0.1' });
    sockets.push(socket);
    socket.write(text);
    let received = '';
    socket.on('data', (chunk) => (received += chunk.toString()));
    return new Promise((resolve) => socket.once('close', () => resolve(received)));
  }

  const pendingConnections = () => server.redis.context.pendingConnections;

  it('count as clients; beyond the limit only other protocols are served', async () => {
    const first = dial();
    await until(() => pendingConnections().size === 1);
    expect(await dial('PING\r\n')).toBe('-ERR max number of clients reached\r\n');
    expect(await dial('GET / HTTP/1.1\r\n')).toContain('200 OK');
    expect(await dial()).toBe('-ERR max number of clients reached\r\n');
    expect(server.redis.context.statistics.connectionsRejected).toBe(2);
    sockets[0]?.end('*1\r\n$4\r\nPING\r\n');
    expect(await first).toBe('+PONG\r\n');
  });

  it('are closed after `timeout`, even in the middle of a first line', async () => {
    const client = dial('GET /never-ends');
    await until(() => pendingConnections().size === 1);
    server.settings.timeoutS = 1;
    expect(await client).toBe('');
    await until(() => pendingConnections().size === 0);
  });

  it('are accepted as soon as `maxclients` is raised', async () => {
    const first = await RespClient.connect({ port });
    expect(await first.command('PING')).toMatchObject({ type: 'simple' });
    await first.command('CONFIG', 'SET', 'maxclients', '2');
    const second = await RespClient.connect({ port });
    expect(await second.command('PING')).toMatchObject({ type: 'simple' });
    await Promise.all([first.close(), second.close()]);
  });
});

describe('PendingConnections', () => {
  it('have ten minutes to send the first byte, and then ten seconds to show their protocol', () => {
    let now = 1_000_000;
    const pendingConnections = new PendingConnections({
      settings: defaultSettings,
      sessions: new SessionRegistry(realClock, new MemoryProcess()),
      statistics: new ServerStatistics(realProcess, realClock.wallClock, defaultSettings),
      clock: { ...realClock, wallClock: () => now },
    });
    const silent = new Socket();
    const begun = new Socket();
    for (const socket of [silent, begun]) pendingConnections.enter(socket);
    pendingConnections.hasBegun(begun);
    const openAfter = (ms: number): boolean[] => {
      now += ms;
      pendingConnections.closeOverdue();
      return [silent, begun].map((socket) => !socket.destroyed);
    };
    expect(openAfter(10_000)).toEqual([true, true]);
    expect(openAfter(1)).toEqual([true, false]);
    expect(openAfter(589_999)).toEqual([true, false]);
    expect(openAfter(1)).toEqual([false, false]);
  });
});
