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

type DialedSocket = Duplex & { setNoDelay(noDelay: boolean): unknown };

/** Begins to connect. The socket emits `connect` (`secureConnect` with TLS) or `error`. */
export function connectSocket({ host, port, tls }: Endpoint): Socket {
  if (tls === null) return connectPlain({ host, port });
  // TLS does not allow an IP address as the name of a server.
  return connectEncrypted({ host, port, ...(isIP(host) === 0 && { servername: host }), ...tls });
}

/** Rejects when the connection fails or `signal` aborts. The signal also ends it later. */
export const openSocket = dialWith(connectSocket);

/** Returns a function like {@link openSocket} that gets its sockets from `connect`. */
export function dialWith<S extends DialedSocket>(
  connect: (endpoint: Endpoint) => S,
): (endpoint: Endpoint, signal?: AbortSignal) => Promise<S> {
  return async (endpoint, signal) => {
    signal?.throwIfAborted();
    return untilConnected(connect(endpoint), endpoint, signal);
  };
}

async function untilConnected<S extends DialedSocket>(
  socket: S,
  { tls }: Endpoint,
  signal: AbortSignal | undefined,
): Promise<S> {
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
