import { keepAlive } from '@kiwi/kernel';
import type { Clock } from '@kiwi/kernel';
import { ConnectionMap } from '../connection/connection-map.ts';
import type { ClientSocket } from '../connection/socket-connection.ts';
import type { ServerSettings } from '../settings.ts';
import type { ServerStatistics } from '../statistics/server-statistics.ts';

/**
 * How long a rejected client has to read the reason, and how long a connection beyond the limit has
 * to show its protocol.
 */
const refusalMs = 1_000;

/**
 * The maximum time that a connection may stay silent. Client libraries open some of their
 * connections early.
 */
export const silentMsMax = 10 * 60_000;
/** The maximum time from the first byte until the protocol is known. */
const firstLineMsMax = 10_000;

/** Its times are Unix ms. */
interface PendingConnection {
  readonly socket: ClientSocket;
  readonly sinceMs: number;
  deadlineMs: number;
}

export interface PendingConnectionsOptions {
  readonly settings: ServerSettings;
  readonly sessions: { readonly size: number };
  readonly statistics: ServerStatistics;
  readonly clock: Clock;
}

export const limitReached = 'ERR max number of clients reached';

/**
 * Connections whose protocol is not known yet. Most will be Redis clients, so they count as
 * clients, and `timeout` and `tcp-keepalive` apply to them. A connection beyond `maxclients` may
 * still be an HTTP request or another node, so it has a second to show that.
 */
export class PendingConnections {
  readonly #options: PendingConnectionsOptions;
  /** Connections within the limit. */
  readonly #connections = new ConnectionMap<PendingConnection>();
  readonly #ids = new WeakMap<ClientSocket, number>();
  #lastId = 0;
  readonly #beyondLimit = new Set<ClientSocket>();
  /** Connections that wait for a timer of the server, which ends with the server. */
  readonly #waiting = new Set<ClientSocket>();
  #isClosed = false;

  constructor(options: PendingConnectionsOptions) {
    this.#options = options;
  }

  /** The number of connections that count as clients. */
  get size(): number {
    return this.#connections.size;
  }

  /** Whether another client would exceed the limit. */
  get isFull(): boolean {
    const { sessions, settings } = this.#options;
    return sessions.size + this.size >= settings.maxclients;
  }

  enter(socket: ClientSocket): void {
    const { settings, clock } = this.#options;
    keepAlive(socket, settings.tcpKeepaliveS);
    socket.on('close', () => this.leave(socket));
    if (!this.isFull) {
      const sinceMs = clock.wallClock();
      const id = ++this.#lastId;
      this.#ids.set(socket, id);
      this.#connections.set(id, { socket, sinceMs, deadlineMs: sinceMs + silentMsMax });
      return;
    }
    this.#beyondLimit.add(socket);
    this.hold(socket);
    this.#options.clock.schedule(refusalMs, () => {
      if (this.#beyondLimit.delete(socket)) this.refuse(socket);
    });
  }

  /** The first bytes have arrived, but do not show the protocol yet. */
  hasBegun(socket: ClientSocket): void {
    const pending = this.#connections.get(this.#ids.get(socket) ?? 0);
    if (pending !== undefined)
      pending.deadlineMs = this.#options.clock.wallClock() + firstLineMsMax;
  }

  /**
   * The protocol is known now, or the connection has closed. Returns whether it was within the
   * limit.
   */
  leave(socket: ClientSocket): boolean {
    this.#beyondLimit.delete(socket);
    this.#waiting.delete(socket);
    const id = this.#ids.get(socket);
    this.#ids.delete(socket);
    return id !== undefined && this.#connections.delete(id);
  }

  /** The connection waits for a timer until it leaves. `close` ends that wait. */
  hold(socket: ClientSocket): void {
    if (this.#isClosed) return socket.destroySoon();
    this.#waiting.add(socket);
    socket.once('close', () => this.#waiting.delete(socket));
  }

  /** The server has stopped, so no timer will end the connections that wait for one. */
  close(): void {
    this.#isClosed = true;
    for (const socket of this.#waiting) socket.destroy();
  }

  /** Closes the connections that have taken too long. */
  closeOverdue(): void {
    const { settings, clock } = this.#options;
    const now = clock.wallClock();
    const oldest = settings.timeoutS === 0 ? 0 : now - settings.timeoutS * 1000;
    for (const { socket, sinceMs, deadlineMs } of this.#connections) {
      if (sinceMs < oldest || deadlineMs < now) socket.destroy();
    }
  }

  /** Rejects a client, and closes the connection after it has read the error. */
  refuse(socket: ClientSocket, error = limitReached): void {
    this.#options.statistics.connectionsRejected++;
    socket.on('error', () => socket.destroy());
    socket.end(`-${error}\r\n`);
    // Discard its input. Unread input would keep the half-closed connection open forever.
    socket.removeAllListeners('data').resume();
    this.hold(socket);
    this.#options.clock.schedule(refusalMs, () => socket.destroy());
  }

  /**
   * Works like `refuse`, but without waiting for the client, because no file descriptor is left.
   */
  cut(socket: ClientSocket): void {
    this.#options.statistics.connectionsRejected++;
    socket.on('error', () => undefined);
    socket.write(`-${limitReached}\r\n`);
    socket.destroy();
  }
}
