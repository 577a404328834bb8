import { connect as connectPlain, isIP } from 'node:net';
import type { Socket } from 'node:net';
import type { Duplex } from 'node:stream';
import { connect as connectEncrypted } from 'node:tls';
import type { ConnectionOptions } from 'node:tls';

/** Where a server listens. */
export interface Endpoint {
  readonly host: string;
  readonly port: number;
  /** The connection uses TLS unless this is null. */
  readonly tls: ConnectionOptions | null;
}

/** Opens a connection. A simulator can replace {@link openSocket} with its own. */
export type Dial = (endpoint: Endpoint, signal?: AbortSignal) => Promise<Duplex>;

/** Rejects when the connection fails or `signal` aborts. The signal also ends it later. */
export async function openSocket(
  { host, port, tls }: Endpoint,
  signal?: AbortSignal,
): Promise<Socket> {
  signal?.throwIfAborted();
  // TLS does not allow an IP address as the name of a server.
  const name = isIP(host) === 0 ? { servername: host } : {};
  const socket =
    tls === null ? connectPlain({ host, port }) : connectEncrypted({ host, port, ...name, ...tls });
  socket.setNoDelay(true);
  const abort = () => socket.destroy(signal?.reason as Error);
  signal?.addEventListener('abort', abort, { once: true });
  socket.once('close', () => signal?.removeEventListener('abort', abort));
  await new Promise<void>((resolve, reject) => {
    socket.once(tls === null ? 'connect' : 'secureConnect', resolve);
    // The listener stays, so that an error cannot end the process before the caller listens.
    socket.on('error', (error) => reject(firstOf(error)));
  });
  return socket;
}

/** For a name with several addresses, Node.js wraps their errors in one that has no message. */
function firstOf(error: Error & { readonly errors?: readonly Error[] }): Error {
  return error.errors?.[0] ?? error;
}
