import type { Socket } from 'node:net';
import type { ServerStatistics } from '../server-statistics.ts';
import type { SessionRegistry } from '../session/session-registry.ts';
import type { ServerSettings } from '../settings.ts';

/**
 * How long a rejected client has to read the reason, and how long a connection beyond the limit has
 * to show its protocol.
 */
const refusalMs = 1_000;

/**
 * Maximum time that a connection may stay silent. Client libraries open some of their connections
 * early.
 */
const silentMsMax = 10 * 60_000;
/** Maximum time from the first byte until the protocol is known. */
const firstLineMsMax = 10_000;

/** Unix ms. */
interface PendingConnection {
  readonly sinceMs: number;
  deadlineMs: number;
}

export interface PendingConnectionsOptions {
  readonly settings: ServerSettings;
  readonly sessions: SessionRegistry;
  readonly statistics: ServerStatistics;
  /** Unix ms. */
  readonly wallClock: () => number;
}

const limitReached = 'ERR max number of clients reached';

/**
 * Connections whose protocol is not known yet. Most will be Redis clients, so they count as
 * clients, and `timeout` and `tcp-keepalive` apply to them. A connection beyond `maxclients` may
 * still be an HTTP request or another node, so it has a second to show that.
 */
export class PendingConnections {
  readonly #options: PendingConnectionsOptions;
  /** Connections within the limit. */
  readonly #sockets = new Map<Socket, PendingConnection>();
  readonly #beyondLimit = new Set<Socket>();

  constructor(options: PendingConnectionsOptions) {
    this.#options = options;
  }

  /** The number of connections that count as clients. */
  get size(): number {
    return this.#sockets.size;
  }

  /** Whether another client would exceed the limit. */
  get isFull(): boolean {
    const { sessions, settings } = this.#options;
    return sessions.size + this.size >= settings.maxclients;
  }

  enter(socket: Socket): void {
    const { settings, wallClock } = this.#options;
    if (settings.tcpKeepaliveS > 0) socket.setKeepAlive(true, settings.tcpKeepaliveS * 1000);
    socket.once('close', () => this.leave(socket));
    if (!this.isFull) {
      const sinceMs = wallClock();
      this.#sockets.set(socket, { sinceMs, deadlineMs: sinceMs + silentMsMax });
      return;
    }
    this.#beyondLimit.add(socket);
    setTimeout(() => {
      if (this.#beyondLimit.delete(socket)) this.refuse(socket);
    }, refusalMs).unref();
  }

  /** The first bytes have arrived, but do not show the protocol yet. */
  hasBegun(socket: Socket): void {
    const pending = this.#sockets.get(socket);
    if (pending !== undefined) pending.deadlineMs = this.#options.wallClock() + firstLineMsMax;
  }

  /**
   * The protocol is known now, or the connection has closed. Returns whether it was within the
   * limit.
   */
  leave(socket: Socket): boolean {
    this.#beyondLimit.delete(socket);
    return this.#sockets.delete(socket);
  }

  /** Closes the connections that have taken too long. */
  closeOverdue(): void {
    const { settings, wallClock } = this.#options;
    const now = wallClock();
    const oldest = settings.timeoutS === 0 ? 0 : now - settings.timeoutS * 1000;
    for (const [socket, { sinceMs, deadlineMs }] of this.#sockets) {
      if (sinceMs < oldest || deadlineMs < now) socket.destroy();
    }
  }

  /** Rejects a client, and closes the connection after it has read the error. */
  refuse(socket: Socket, error = limitReached): void {
    this.#options.statistics.connectionsRejected++;
    socket.on('error', () => socket.destroy());
    socket.end(`-${error}\r\n`);
    // Discard its input. Unread input would keep the half-closed connection open forever.
    socket.removeAllListeners('data').resume();
    setTimeout(() => socket.destroy(), refusalMs).unref();
  }

  /** As `refuse`, but without waiting for the client, because no file descriptor is left. */
  cut(socket: Socket): void {
    this.#options.statistics.connectionsRejected++;
    socket.on('error', () => undefined);
    socket.write(`-${limitReached}\r\n`);
    socket.destroy();
  }
}
