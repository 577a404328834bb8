import { createServer } from 'node:tls';
import type { TLSSocket } from 'node:tls';
import type { TlsConfiguration } from '@kiwi/cluster-config';
import type { ClientSocket, ConnectionHandler } from '@kiwi/redis-server';
import type { Certificates } from './certificates.ts';

const handshakeMsMax = 10_000;

/**
 * Returns a handler that makes the handshake on connections that another listener has accepted, and
 * passes them on as if they were plain.
 */
export function tlsHandshakes(
  certificates: Pick<Certificates, 'current' | 'onChanged'>,
  clientCertificates: TlsConfiguration['clientCertificates'],
  failed: (failure: { client: string | undefined; reason: string }) => void,
  accept: (socket: TLSSocket) => void,
): ConnectionHandler<ClientSocket> {
  const server = createServer({
    ...certificates.current,
    requestCert: clientCertificates !== 'off',
    rejectUnauthorized: clientCertificates === 'required',
    handshakeTimeout: handshakeMsMax,
    ALPNCallback: ({ protocols }) => chooseProtocol(protocols),
  });
  certificates.onChanged((certificate) => server.setSecureContext(certificate));
  server.on('secureConnection', (socket) => {
    // A certificate is voluntary, but it must not be a false one.
    const hasCertificate = clientCertificates !== 'off' && socket.getPeerX509Certificate();
    if (hasCertificate && !socket.authorized) socket.destroy();
    else accept(socket);
  });
  server.on('tlsClientError', (error: Error, socket) => {
    failed({ client: socket.remoteAddress, reason: error.message });
    socket.destroy();
  });
  return (socket) => {
    socket.on('error', () => undefined);
    server.emit('connection', socket);
  };
}

/**
 * Clients such as curl offer HTTP/2 and HTTP/1.1, but HTTP/2 is only for gRPC here. gRPC clients
 * offer nothing else.
 */
function chooseProtocol(offered: readonly string[]): string | undefined {
  return offered.find((protocol) => protocol === 'http/1.1') ?? offered[0];
}

/** Whether a ClientHello offers HTTP by ALPN, as members, browsers and curl do. */
export function offersHttp(hello: Buffer): boolean {
  return hello.includes('\x02h2') || hello.includes('\x08http/1.1');
}
