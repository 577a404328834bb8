import { once } from 'node:events';
import type { AddressInfo } from 'node:net';
import { createSecureContext, createServer } from 'node:tls';
import { Client } from '@grpc/grpc-js';
import { describe, expect, it } from '@jest/globals';
import { needs } from '@kiwi/test-needs';
import { GrpcTransport } from '../grpc-transport.ts';
import { memberCredentials } from './member-credentials.ts';
import { certificateFor } from '../testing/certificate.ts';

/** The server name that a member hears when it is called, or why the caller gave up. */
async function call(host: string, certifiedName: string): Promise<unknown> {
  const pem = certificateFor(certifiedName);
  const server = createServer({ key: pem, cert: pem, ALPNProtocols: ['h2'] });
  await once(server.listen(0, '127.0.0.1'), 'listening');
  const { port } = server.address() as AddressInfo;
  const credentials = memberCredentials(() => createSecureContext({ ca: pem }));
  const client = new Client(`dns:${host}:${port}`, credentials(), { 'grpc.enable_http_proxy': 0 });
  const outcome = await new Promise((resolve) => {
    server.on('secureConnection', (socket) => {
      socket.on('error', () => undefined);
      socket.once('data', () => {
        resolve({ serverName: socket.servername });
        socket.destroy();
      });
    });
    const same = (bytes: Buffer): Buffer => bytes;
    client.makeUnaryRequest('/a/b', same, same, Buffer.alloc(0), (error) =>
      resolve(error?.details),
    );
  });
  client.close();
  server.close();
  return outcome;
}

needs(describe, 'openssl')('A member that uses TLS', () => {
  it('sends no server name to an IP address', async () => {
    expect(await call('127.0.0.1', 'IP:127.0.0.1')).toEqual({ serverName: false });
  });

  it('sends a host name as the server name', async () => {
    expect(await call('localhost', 'DNS:localhost')).toEqual({ serverName: 'localhost' });
  });

  it.each(['IP:127.0.0.2', 'DNS:localhost'])('refuses a certificate for %s', async (name) => {
    expect(await call('127.0.0.1', name)).toMatch(/does not match certificate's altnames/);
  });
});

it('refuses credentials of another copy of grpc-js before the first dial', () => {
  const credentials = () => ({ _isSecure: () => false }) as never;
  expect(() => new GrpcTransport({ id: 'a', address: '127.0.0.1:0', credentials })).toThrow(
    'another copy of grpc-js',
  );
});
