import { connect as connectPlain, isIP } from 'node:net';
import type { Socket } from 'node:net';
import type { Duplex } from 'node:stream';
import { connect as connectEncrypted } from 'node:tls';
import type { ConnectionOptions } from 'node:tls';
import { keepAlive, operationError } from '@kiwi/kernel';
import { dialError, dialOptions, systemNames } from '@kiwi/kernel/names';
import { encodeCommand } from '@kiwi/resp-protocol';
import { logIn, LoginError } from './log-in.ts';
import { hostAndPort } from './server-address.ts';
import type { ServerAddress } from './server-address.ts';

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
  const place = { ...dialOptions(host), port };
  if (tls === null) return connectPlain(place);
  // TLS does not allow an IP address as the name of a server.
  return connectEncrypted({
    ...place,
    ...(isIP(host) === 0 && { servername: place.host }),
    ...tls,
  });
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
    socket.on('error', (error) => reject(dialError(error)));
  });
  return socket;
}

const dialMsMax = 10_000;
const keepAliveS = 30;
const lineBytesMax = 64 * 1024;

/**
 * Opens a connection and logs in. The caller reads the socket in the way that suits its commands.
 *
 * @throws KiwiError that names the server and the reason
 */
export async function connect(address: ServerAddress): Promise<Socket> {
  let socket: Socket | undefined;
  try {
    if (address.path !== undefined) {
      throw new Error(`the address must not name a database other than 0. Remove ${address.path}.`);
    }
    socket = await dial(address);
    await admit(socket, address);
    return socket;
  } catch (error) {
    socket?.destroy();
    const { message } = error as Error;
    throw operationError(`Cannot connect to ${hostAndPort(address)}: ${message}`, error);
  }
}

/** Whether the server wants a password that the address lacks. `connect` reports other faults. */
export function needsPassword(address: ServerAddress): Promise<boolean> {
  return connect(address).then(
    (socket) => {
      socket.destroy();
      return false;
    },
    ({ cause }: Error) => cause instanceof LoginError && cause.reason === 'required',
  );
}

async function dial({ host, port, isEncrypted, tls = {} }: ServerAddress): Promise<Socket> {
  // The time for an answer begins when the name is known.
  await systemNames.addresses(host);
  const overdue = new AbortController();
  const timer = setTimeout(() => overdue.abort(new Error('it does not answer')), dialMsMax);
  try {
    const socket = await openSocket({ host, port, tls: isEncrypted ? tls : null }, overdue.signal);
    keepAlive(socket, keepAliveS);
    return socket;
  } finally {
    clearTimeout(timer);
  }
}

/** Logs in, and accepts the refusals that do not keep a client from its work. */
async function admit(socket: Socket, { user, password }: ServerAddress): Promise<void> {
  const ask = (...args: readonly string[]) =>
    askLine(
      socket,
      args.map((text) => Buffer.from(text).toString('latin1')),
    );
  try {
    // A user with `nopass` logs in with any password.
    await logIn(ask, { user, password: password ?? (user === null ? null : '') });
  } catch (error) {
    if (!(error instanceof LoginError)) throw error;
    if (error.reason === 'unusable' && error.reply.startsWith('NOPERM')) return;
    const isOpen = /without any password configured|no password is set/.test(error.reply);
    if (error.reason !== 'refused' || (password !== null && !isOpen)) throw error;
    await logIn(ask, { user: null, password: null });
  }
}

/** Sends a command whose reply is one line, and leaves no listener on the socket. */
function askLine(socket: Socket, args: readonly string[]): Promise<string> {
  return new Promise((resolve, reject) => {
    let line = '';
    const finish = (error?: Error) => {
      socket.off('data', receive).off('error', finish).off('close', closed);
      if (error === undefined) resolve(line.slice(0, line.indexOf('\n')).trimEnd());
      else reject(error);
    };
    const closed = () => finish(new Error('it closed the connection'));
    const receive = (chunk: Buffer) => {
      line += chunk.toString('latin1');
      if (line.includes('\n')) finish();
      else if (line.length > lineBytesMax) finish(new Error('it sent a line without an end'));
    };
    socket.on('data', receive).on('error', finish).on('close', closed);
    socket.write(encodeCommand(args));
  });
}
