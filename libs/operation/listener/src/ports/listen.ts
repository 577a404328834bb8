import { chmod, stat, unlink } from 'node:fs/promises';
import { createServer, isIPv4 } from 'node:net';
import type { AddressInfo, ListenOptions, Server, Socket } from 'node:net';
import { NetworkError } from '@kiwi/kernel';

export interface Listener {
  readonly port: number;
  /**
   * Accepts no more connections but keeps the existing ones. Resolves when all of them are closed.
   */
  close(): Promise<void>;
  /** Closes the remaining connections, such as those that never sent anything. */
  cut(): void;
}

/** Listens on a Unix socket. Replaces the socket of an earlier run, but no other file. */
export async function listenUnix(
  path: string,
  permissions: string,
  accept: (socket: Socket) => void,
): Promise<Listener> {
  const found = await stat(path).catch(() => null);
  if (found?.isSocket() === true) await unlink(path);
  const listener = await listenAt({ path }, `the Unix socket ${path}`, accept);
  await chmod(path, Number.parseInt(permissions, 8));
  return listener;
}

/** The reasons why a machine does not have an address. */
const unavailable = ['EADDRNOTAVAIL', 'EAFNOSUPPORT', 'EPROTONOSUPPORT', 'ENOTFOUND'];

/**
 * Listens on one port of several hosts. As in Redis, a host that begins with `-` is skipped if the
 * machine does not have it.
 * @throws NetworkError with the address and the reason
 */
export async function listenOnAll(
  hosts: readonly string[],
  wantedPort: number,
  accept: (socket: Socket) => void,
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
      listeners.push(await listenAt({ host, port, ipv6Only }, `${host} port ${port}`, accept));
    } catch (error) {
      const { code = '' } = ((error as Error).cause ?? {}) as NodeJS.ErrnoException;
      if (marked !== host && unavailable.includes(code)) continue;
      cut();
      await close();
      throw error;
    }
  }
  return { port: listeners[0]?.port ?? wantedPort, close, cut };
}

async function listenAt(
  place: Pick<ListenOptions, 'path' | 'host' | 'port' | 'ipv6Only'>,
  name: string,
  accept: (socket: Socket) => void,
): Promise<Listener> {
  // Allow half-open sockets, so that a client that has ended its side still gets its replies.
  const sockets = new Set<Socket>();
  const server: Server = createServer({ allowHalfOpen: true }, (socket) => {
    sockets.add(socket);
    socket.once('close', () => sockets.delete(socket));
    accept(socket);
  });
  await new Promise<void>((resolve, reject) => {
    server.once('error', (cause: NodeJS.ErrnoException) => reject(listenError(name, place, cause)));
    server.listen({ ...place, backlog: 511 }, resolve);
  });
  // One connection could not be accepted. The client gets an error.
  server.on('error', () => undefined);
  const address: AddressInfo | string | null = server.address();
  return {
    port: typeof address === 'object' && address !== null ? address.port : 0,
    close: () => new Promise((resolve) => server.close(() => resolve())),
    cut: () => {
      for (const socket of sockets) socket.destroy();
    },
  };
}

function listenError(name: string, details: object, cause: NodeJS.ErrnoException): NetworkError {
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
    { cause, details: { ...details } },
  );
}
