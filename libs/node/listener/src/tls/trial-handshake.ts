import { duplexPair } from 'node:stream';
import { checkServerIdentity, connect, createServer } from 'node:tls';
import type { TlsOptions } from './tls-options.ts';

export interface Trial {
  /** The name or address that the certificate must be valid for, or null. */
  readonly host: string | null;
  /** Whether the outgoing certificate is checked too. */
  readonly isMutual: boolean;
}

/**
 * Lets the node connect to itself in memory, so that OpenSSL applies every rule that a peer would.
 * Resolves with the code of the refusal, or null.
 */
export function trialHandshake(
  { incoming, outgoing }: TlsOptions,
  { host, isMutual }: Trial,
): Promise<string | null> {
  const [near, far] = duplexPair();
  return new Promise<string | null>((resolve) => {
    const refused = (error: NodeJS.ErrnoException) => resolve(error.code ?? error.message);
    createServer({ ...incoming, requestCert: isMutual, rejectUnauthorized: false })
      .on('tlsClientError', refused)
      .on('secureConnection', (socket) => {
        socket.on('error', refused);
        if (isMutual && !socket.authorized) resolve(String(socket.authorizationError));
        else socket.write('+');
      })
      .emit('connection', far);
    connect({
      ...outgoing,
      socket: near,
      rejectUnauthorized: true,
      checkServerIdentity: (_, shown) =>
        host === null ? undefined : checkServerIdentity(host, shown),
    })
      .on('error', refused)
      .on('data', () => resolve(null));
  }).finally(() => {
    near.destroy();
    far.destroy();
  });
}
