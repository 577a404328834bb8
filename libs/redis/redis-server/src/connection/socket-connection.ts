import type { Duplex } from 'node:stream';
import type { KeepAliveSocket } from '@kiwi/kernel';
import { endpoint } from './connection.ts';
import type { Connection, ConnectionListener } from './connection.ts';
import { DirectWrites } from './direct-writes.ts';
import { receive } from './shared-reads.ts';
import type { Receiver } from './shared-reads.ts';

/** The part of `net.Socket` that this library uses. A simulated network needs no more than this. */
export interface ClientSocket extends Duplex, KeepAliveSocket {
  readonly remoteAddress?: string | undefined;
  readonly remotePort?: number | undefined;
  readonly localAddress?: string | undefined;
  readonly localPort?: number | undefined;
  setNoDelay(noDelay: boolean): unknown;
  /** Calls back when nothing was sent or received for this long. */
  setTimeout(ms: number, callback: () => void): unknown;
  /** Closes both directions after everything that was written. */
  destroySoon(): void;

  // A socket that is not one of the system has the next two if it can bypass its stream.

  /** Passes further input to `received`, and not to `data` listeners, while the stream flows. */
  lendInput?(received: Receiver): void;
  /** Copies what it can send at once, and returns how much. It is called only on an idle stream. */
  tryWrite?(bytes: Buffer, length: number): number;
  /** See `Connection.poll`. */
  poll?(done: () => void): void;
}

/** A connection over TCP, TLS or a Unix socket. Where it can, it bypasses the socket's stream. */
export class SocketConnection implements Connection {
  readonly address: string;
  readonly localAddress: string;
  readonly #socket: ClientSocket;
  readonly #direct: DirectWrites;
  #closed: (() => void) | null = null;

  /** @param unixSocket the path of the Unix socket; null for TCP */
  constructor(socket: ClientSocket, unixSocket: string | null) {
    const ends = unixSocket === null ? null : `${unixSocket}:0`;
    this.address = ends ?? endpoint(socket.remoteAddress, socket.remotePort);
    this.localAddress = ends ?? endpoint(socket.localAddress, socket.localPort);
    this.#socket = socket;
    this.#direct = new DirectWrites(socket);
  }

  get socket(): ClientSocket {
    return this.#socket;
  }

  get unsentBytes(): number {
    return this.#socket.writableLength;
  }

  get unreadBytes(): number {
    return this.#socket.readableLength;
  }

  listen({ received, drained, ended, closed }: ConnectionListener): void {
    const socket = this.#socket;
    receive(socket, received);
    socket.lendInput?.(received);
    socket.on('drain', drained);
    this.#closed = closed;
    socket.on('error', () => this.destroy());
    socket.on('end', ended);
    socket.on('close', () => this.#reportClosed());
    socket.resume();
  }

  write(bytes: string | Buffer): void {
    this.#socket.write(bytes, 'latin1');
  }

  tryWrite(bytes: Buffer, length: number): number {
    return this.#direct.write(bytes, length);
  }

  poll(done: () => void): void {
    if (this.#socket.poll === undefined) done();
    else this.#socket.poll(done);
  }

  pause(): void {
    this.#socket.pause();
  }

  resume(): void {
    this.#socket.resume();
  }

  closeWhenStalled(ms: number): void {
    if (!this.#socket.destroyed) this.#socket.setTimeout(ms, () => this.#socket.destroy());
  }

  end(): void {
    // Without unread input, the system sends the rest after the close, so no shutdown is needed.
    if (this.#socket.readableEnded && this.#direct.isReady) this.#socket.destroy();
    else this.#socket.destroySoon();
  }

  destroy(): void {
    this.#socket.destroy();
    // The socket reports it only after this turn, whose replies would count as sent.
    queueMicrotask(() => this.#reportClosed());
  }

  #reportClosed(): void {
    const closed = this.#closed;
    this.#closed = null;
    closed?.();
  }
}
