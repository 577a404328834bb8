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
  /** It is null before `listen`, and once the close has been reported. */
  #listener: ConnectionListener | null = null;
  /** Whether the client takes no more output. */
  #isBroken = false;
  /** Whether an error has closed the socket. The session then decides when the connection ends. */
  #hasFailed = false;
  #isEnding = false;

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
    return this.#isBroken ? 0 : this.#socket.writableLength;
  }

  get unreadBytes(): number {
    return this.#socket.readableLength;
  }

  listen(listener: ConnectionListener): void {
    const { received, drained, ended } = (this.#listener = listener);
    const socket = this.#socket;
    receive(socket, received);
    socket.lendInput?.(received);
    socket.on('drain', drained);
    socket.on('error', () => this.#failed());
    socket.on('end', ended);
    socket.on('close', () => {
      if (!this.#hasFailed) this.#reportClosed();
    });
    socket.resume();
  }

  write(bytes: string | Buffer): void {
    if (!this.#isBroken) this.#socket.write(bytes, 'latin1');
  }

  tryWrite(bytes: Buffer, length: number): number {
    if (this.#isBroken) return length;
    const sent = this.#direct.write(bytes, length);
    if (!this.#direct.isRefused) return sent;
    // The stream would close the socket, with the input that the system still has.
    this.#isBroken = true;
    queueMicrotask(() => this.#reportBroken());
    return length;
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
    this.#isEnding = true;
    if (this.#isBroken) return this.destroy();
    // Without unread input, the system sends the rest after the close, so no shutdown is needed.
    if (this.#socket.readableEnded && this.#direct.isReady) this.#socket.destroy();
    else this.#socket.destroySoon();
  }

  destroy(): void {
    this.#socket.destroy();
    // The socket reports it only after this turn, whose replies would count as sent.
    queueMicrotask(() => this.#reportClosed());
  }

  /** The socket is of no more use, but the commands that it has brought must still run. */
  #failed(): void {
    const socket = this.#socket;
    if (this.#isEnding) return this.destroy();
    this.#isBroken = this.#hasFailed = true;
    socket.removeAllListeners('data').destroy();
    this.#reportBroken();
    while (this.#listener !== null && socket.readableLength > 0) {
      this.#listener.received(socket.read(socket.readableLength) as Buffer, false);
    }
    this.#listener?.ended();
  }

  #reportBroken(): void {
    this.#listener?.broken?.();
    this.#listener?.drained();
  }

  #reportClosed(): void {
    const listener = this.#listener;
    this.#listener = null;
    listener?.closed();
  }
}
