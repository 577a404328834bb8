import { connect, createServer } from 'node:net';
import type { AddressInfo, Server, Socket } from 'node:net';
import { connect as connectTls } from 'node:tls';
import { afterEach, describe, expect, it } from '@jest/globals';
import { realClock } from '@kiwi/kernel';
import { MemoryProcess } from '@kiwi/rpc/testing';
import { realProcess } from '../environment/process-view.ts';
import { SessionRegistry } from '../session/session-registry.ts';
import { defaultSettings } from '../settings.ts';
import { ServerStatistics } from '../statistics/server-statistics.ts';
import { PendingConnections } from './pending-connections.ts';
import { detectProtocol, PortMultiplexer } from './port-multiplexer.ts';
import type { ConnectionHandler, Protocol } from './port-multiplexer.ts';

const detect = (text: string): Protocol | null => detectProtocol(Buffer.from(text, 'latin1'));

describe('detectProtocol', () => {
  it('recognises RESP by its first byte, and inline commands', () => {
    expect(detect('*')).toBe('resp');
    expect(detect('PING\r\n')).toBe('resp');
    expect(detect('\r\n')).toBe('resp');
    expect(detect('\xff\x00')).toBe('resp');
  });

  it('recognises gRPC by the complete HTTP/2 preface', () => {
    expect(detect('PRI * HTTP/2.0\r\n\r\nSM\r\n\r\n\x00\x00')).toBe('grpc');
    expect(detect('PRI * HTTP/2.0\r\n')).toBeNull();
    expect(detect('PRINT\r\n')).toBe('resp');
  });

  it('recognises HTTP by a complete request line, and distinguishes it from the inline GET', () => {
    expect(detect('GET /metrics HTTP/1.1\r\n')).toBe('http');
    expect(detect('POST /cluster/join HTTP/1.0\n')).toBe('http');
    expect(detect('GET /metr')).toBeNull();
    expect(detect('GET /metrics\r\n')).toBe('resp');
    expect(detect('GET key value HTTP/1.1\r\n')).toBe('resp');
  });

  it('needs more bytes while a method may still follow, but not forever', () => {
    expect(detect('')).toBeNull();
    expect(detect('G')).toBeNull();
    expect(detect('GETEX')).toBe('resp');
  });

  it('answers a typed request without a version instead of waiting for headers', () => {
    for (const line of [
      'DELETE /a',
      'POST /cluster/join',
      'OPTIONS /',
      'HEAD',
      'PUT ',
      'TRACE a b',
    ]) {
      expect([line, detect(`${line}\r\n`)]).toEqual([line, 'resp']);
      expect([line, detect(`${line}\n`)]).toEqual([line, 'resp']);
    }
    expect(detect('DELETE /a')).toBeNull();
    expect(detect('OPTIONS / HTTP/1.0\r\n\r\n')).toBe('http');
  });

  it('recognises HTTP by its request line, whatever the method and version', () => {
    expect(detect('PROPFIND / HTTP/1.1\r\nHost: a\r\n\r\nFLUSHALL\r\n')).toBe('http');
    expect(detect('SET /a HTTP/1.1\r\nHost: a\r\n\r\nFLUSHALL\r\n')).toBe('http');
    expect(detect('GET / HTTP/3\n')).toBe('http');
    expect(detect('SET /a 1\r\n')).toBe('resp');
  });

  it('never treats a request of a browser as Redis commands', () => {
    expect(detect(`GET ${'x'.repeat(16 * 1024)}`)).toBe('http');
    expect(detect(`POST /${'x'.repeat(17_000)} HTTP/1.1\r\n\r\nFLUSHALL\r\n`)).toBe('http');
    expect(detect('POST /a b HTTP/1.1\r\n\r\nFLUSHALL\r\n')).toBe('http');
  });
});

describe('PortMultiplexer', () => {
  let server: Server | null = null;
  afterEach(() => new Promise<void>((resolve) => server?.close(() => resolve())));

  async function open(handlers: Record<Protocol, ConnectionHandler>): Promise<Socket> {
    const pendingConnections = new PendingConnections({
      settings: defaultSettings,
      sessions: new SessionRegistry(realClock, new MemoryProcess()),
      statistics: new ServerStatistics(realProcess, realClock.wallClock, defaultSettings),
      clock: realClock,
    });
    const multiplexer = new PortMultiplexer(handlers, pendingConnections);
    server = createServer({ allowHalfOpen: true }, (socket) => multiplexer.accept(socket));
    await new Promise<void>((resolve) => server?.listen(0, '127.0.0.1', resolve));
    const { port } = server.address() as AddressInfo;
    return connect({ port, host: '127.0.0.1' });
  }

  it('passes on a connection with all received bytes, however they were split', async () => {
    let finish: (taken: { protocol: Protocol; text: string }) => void = () => undefined;
    const taken = new Promise((resolve) => (finish = resolve));
    const take = (protocol: Protocol) => (socket: Socket) => {
      let text = '';
      socket.on('data', (chunk) => (text += chunk.toString()));
      socket.resume();
      socket.on('end', () => {
        socket.end();
        finish({ protocol, text });
      });
    };
    const handlers = { resp: take('resp'), grpc: take('grpc'), http: take('http') };
    const client = await open(handlers);
    client.setNoDelay(true);
    const request = 'GET / HTTP/1.1\r\nhost: a\r\n\r\n';
    for (const character of request) {
      client.write(character);
      await new Promise((resolve) => setImmediate(resolve));
    }
    client.end();
    expect(await taken).toEqual({ protocol: 'http', text: request });
  });

  it('makes a TLS handshake fail at once', async () => {
    const refuse = (): never => {
      throw new Error('handed over');
    };
    const socket = await open({ resp: refuse, grpc: refuse, http: refuse });
    const client = connectTls({ socket, rejectUnauthorized: false });
    const error = await new Promise((resolve) => client.once('error', resolve));
    // Releases of OpenSSL check the version and the length of a record in different orders.
    const code = expect.stringMatching(/^ERR_SSL_(WRONG_VERSION_NUMBER|PACKET_LENGTH_TOO_LONG)$/);
    expect(error).toMatchObject({ code });
    client.destroy();
  });
});
