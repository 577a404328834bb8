import type { ClientSocket } from './client-socket.ts';
import { endpoint } from './connection.ts';
import type { Connection, ConnectionListener } from './connection.ts';
import { DirectWrites } from './direct-writes.ts';
import { receive } from './shared-reads.ts';

/** A connection over TCP, TLS or a Unix socket. Where it can, it bypasses the socket's stream. */
export class SocketConnection implements Connection {
  readonly address: string;
  readonly localAddress: string;
  readonly #socket: ClientSocket;
  readonly #direct: DirectWrites;

  /** @param unixSocket the path of the Unix socket; null for TCP */
  constructor(socket: ClientSocket, unixSocket: string | null) {
    const ends = unixSocket === null ? null : `${unixSocket}:0`;
    this.address = ends ?? endpoint(socket.remoteAddress, socket.remotePort);
    this.localAddress = ends ?? endpoint(socket.localAddress, socket.localPort);
    this.#socket = socket;
    this.#direct = new DirectWrites(socket);
  }

  get unsentBytes(): number {
    return this.#socket.writableLength + this.#direct.pendingBytes;
  }

  listen({ received, drained, ended, closed }: ConnectionListener): void {
    const socket = this.#socket;
    receive(socket, received);
    socket.on('drain', drained);
    socket.on('error', () => socket.destroy());
    socket.on('end', ended);
    socket.on('close', closed);
    socket.resume();
  }

  write(bytes: string | Buffer): void {
    const socket = this.#socket;
    if (typeof bytes !== 'string') socket.write(bytes);
    else if (socket.writableLength > 0 || !this.#direct.write(bytes)) socket.write(bytes, 'latin1');
  }

  pause(): void {
    this.#socket.pause();
  }

  resume(): void {
    this.#socket.resume();
  }

  closeWhenStalled(ms: number): void {
    this.#socket.setTimeout(ms, () => this.#socket.destroy());
  }

  end(): void {
    this.#socket.destroySoon();
  }

  destroy(): void {
    this.#socket.destroy();
  }
}
