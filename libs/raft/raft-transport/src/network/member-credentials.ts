import { isIP } from 'node:net';
import type { Socket } from 'node:net';
import { connect } from 'node:tls';
import type { SecureContext } from 'node:tls';
import { CallCredentials, ChannelCredentials, experimental } from '@grpc/grpc-js';

/**
 * Returns the credentials for each new connection to another node. `context` returns the newest
 * certificate with its authorities; without it, connections are plain.
 */
export function memberCredentials(context: (() => SecureContext) | null): () => ChannelCredentials {
  if (context === null) return () => ChannelCredentials.createInsecure();
  return () => new TlsCredentials(context());
}

/**
 * The credentials of grpc-js send every host as the server name. TLS forbids that for an IP address
 * (RFC 6066, section 3), and Node.js 26 refuses it.
 */
class TlsCredentials extends ChannelCredentials {
  readonly #secureContext: SecureContext;

  constructor(secureContext: SecureContext) {
    super();
    this.#secureContext = secureContext;
  }

  _isSecure(): boolean {
    return true;
  }

  _equals(other: ChannelCredentials): boolean {
    return other === this;
  }

  _createSecureConnector({ path }: experimental.GrpcUri): experimental.SecureConnector {
    const host = experimental.splitHostPort(path)?.host ?? path;
    return {
      connect: (socket) => this.#handshake(socket, host),
      waitForReady: () => Promise.resolve(),
      getCallCredentials: () => CallCredentials.createEmpty(),
      destroy: () => undefined,
    };
  }

  /** Node.js checks the certificate against `host`, be it a name or an address. */
  #handshake(plain: Socket, host: string): Promise<experimental.SecureConnectResult> {
    return new Promise((resolve, reject) => {
      const socket = connect({
        socket: plain,
        host,
        ...(isIP(host) === 0 && { servername: host }),
        secureContext: this.#secureContext,
        rejectUnauthorized: true,
        ALPNProtocols: ['h2'],
      });
      socket.once('secureConnect', () => resolve({ socket, secure: true })).on('error', reject);
    });
  }
}
