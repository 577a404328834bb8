import { isIPv4 } from 'node:net';
import { NetworkError } from '@kiwi/kernel';
import type { Timers } from '@kiwi/kernel';
import { ConnectionMap } from '@kiwi/redis-server';
import type { ClientSocket, ConnectionHandler } from '@kiwi/redis-server';
import type { ListenPlace, Network, OpenPort, SystemListener } from '../network/network.ts';

export interface Listener extends OpenPort {
  readonly system: readonly SystemListener[];
  /** Closes the remaining connections, such as those that never sent anything. */
  cut(): void;
}

/** Listens on a Unix socket. Replaces the socket of an earlier incarnation, but no other file. */
export function listenUnix(
  network: Network,
  path: string,
  permissions: string,
  accept: (socket: ClientSocket) => void,
): Promise<Listener> {
  return listenAt(network, { path, mode: Number.parseInt(permissions, 8) }, accept);
}

/** The reasons why a machine does not have an address. */
const unavailable = ['EADDRNOTAVAIL', 'EAFNOSUPPORT', 'EPROTONOSUPPORT', 'ENOTFOUND'];

/**
 * Listens on one port of several hosts. As in Redis, a host that begins with `-` is skipped if the
 * machine does not have it.
 * @throws NetworkError with the address and the reason
 */
export async function listenOnAll(
  network: Network,
  hosts: readonly string[],
  wantedPort: number,
  accept: (socket: ClientSocket) => void,
): Promise<Listener> {
  const listeners: Listener[] = [];
  const close = async () => void (await Promise.all(listeners.map((one) => one.close())));
  const cut = () => listeners.forEach((one) => one.cut());
  // Otherwise `::` would take the IPv4 addresses, too.
  const ipv6Only = hosts.some((host) => isIPv4(host.replace(/^-/, '')));
  for (const marked of hosts) {
    const host = marked.replace(/^-/, '');
    const port = listeners[0]?.port ?? wantedPort;
    try {
      listeners.push(await listenAt(network, { host, port, ipv6Only }, accept));
    } catch (error) {
      const { code = '' } = ((error as Error).cause ?? {}) as NodeJS.ErrnoException;
      if (marked !== host && unavailable.includes(code)) continue;
      cut();
      await close();
      throw error;
    }
  }
  const system = listeners.flatMap((one) => one.system);
  return { port: listeners[0]?.port ?? wantedPort, system, close, cut };
}

async function listenAt(
  network: Network,
  place: ListenPlace,
  accept: (socket: ClientSocket) => void,
): Promise<Listener> {
  const sockets = new ConnectionMap<ClientSocket>();
  let accepted = 0;
  const remember = (socket: ClientSocket): void => {
    const id = accepted++;
    sockets.set(id, socket);
    socket.on('close', () => sockets.delete(id));
    accept(socket);
  };
  const opened = await network.listen(place, remember).catch((cause: NodeJS.ErrnoException) => {
    throw listenError(place, cause);
  });
  return {
    port: opened.port,
    system: opened.server === undefined ? [] : [{ server: opened.server, accept: remember }],
    close: () => opened.close(),
    cut: () => {
      for (const socket of sockets) socket.destroy();
    },
  };
}

function listenError(place: ListenPlace, cause: NodeJS.ErrnoException): NetworkError {
  const name =
    'path' in place ? `the Unix socket ${place.path}` : `${place.host} port ${place.port}`;
  const reasons: Record<string, string> = {
    EADDRINUSE: 'another process listens there already',
    EACCES: 'this user is not allowed to',
    EADDRNOTAVAIL: 'the machine has no such address',
    ENOTFOUND: 'the name is unknown',
  };
  const reason = reasons[cause.code ?? ''] ?? cause.message;
  return new NetworkError(
    'KIWI_LISTEN_FAILED',
    `cannot listen on ${name}: ${reason} (${cause.code ?? 'no code'})`,
    { cause, details: { ...place } },
  );
}

/** How long the other side has to read the reason. */
const lingerMs = 1_000;

/** Ends a connection whose protocol a port does not serve. gRPC has no place for a reason. */
export const refuseGrpc: ConnectionHandler<ClientSocket> = (socket) => void socket.destroy();

export function refuseResp(clock: Timers, message: string): ConnectionHandler<ClientSocket> {
  return (socket) => end(clock, socket, `-ERR ${message}\r\n`);
}

export function refuseHttp(clock: Timers, message: string): ConnectionHandler<ClientSocket> {
  const body = `${JSON.stringify({ error: { code: 'misdirected', message } }, null, 2)}\n`;
  const head =
    'HTTP/1.1 421 Misdirected Request\r\nContent-Type: application/json; charset=utf-8\r\n' +
    `Content-Length: ${Buffer.byteLength(body)}\r\nConnection: close\r\n\r\n`;
  return (socket) => end(clock, socket, head + body);
}

function end(clock: Timers, socket: ClientSocket, text: string): void {
  socket.on('error', () => socket.destroy());
  socket.end(text);
  // Unread input would keep the connection open.
  socket.resume();
  socket.once(
    'close',
    clock.schedule(lingerMs, () => socket.destroy()),
  );
}
