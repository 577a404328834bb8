import type { Socket } from 'node:net';
import { SocketConnection } from '@kiwi/redis-server/connection';
import { order, report } from './messages.ts';
import type { RingWriter } from './ring.ts';

/** After this much input, the main thread must say that it wants more. */
const windowBytes = 64 * 1024;
/** The main thread counts some output as sent, so that gets this long to leave before a close. */
const lingerMs = 1_000;

/** An I/O thread's end of a connection. */
export class ServedSocket {
  readonly #reports: RingWriter;
  readonly #id: number;
  #socket: Socket;
  /** Null until the socket is read, which is after a TLS handshake. */
  #connection: SocketConnection | null = null;
  #inputBytes = 0;

  constructor(reports: RingWriter, id: number, socket: Socket) {
    this.#reports = reports;
    this.#id = id;
    this.#socket = socket.on('error', () => socket.destroy());
  }

  get socket(): Socket {
    return this.#socket;
  }

  /** @param socket has the bytes that the main thread gets, so it may be a TLS socket */
  start(socket = this.#socket): void {
    this.#socket = socket;
    this.#connection = new SocketConnection(socket, '');
    this.#connection.listen({
      received: (bytes) => this.#received(bytes),
      ended: () => this.#report(report.ended),
      drained: () => undefined,
      closed: () => socket.destroy(),
    });
  }

  /** Carries out an order of the main thread. Its bytes are lent. */
  obey(kind: number, bytes: Buffer): void {
    const socket = this.#socket;
    const connection = this.#connection;
    if (kind === order.write) {
      const sent = connection?.tryWrite(bytes, bytes.length) ?? bytes.length;
      if (sent < bytes.length) socket.write(Buffer.from(bytes.subarray(sent)));
    } else if (kind === order.flush) {
      if (socket.writableLength === 0) this.#report(report.flushed);
      else socket.write('', () => this.#report(report.flushed));
    } else if (kind === order.end) socket.end(() => this.#report(report.flushed));
    else if (kind === order.start) this.start();
    else if (kind === order.resume) socket.resume();
    else if (kind === order.close) this.#close();
    // The event loop polls once between two immediates.
    else if (kind === order.poll) setImmediate(setImmediate, () => this.#report(report.polled));
  }

  #received(bytes: Buffer): void {
    this.#reports.send(report.input, this.#id, bytes);
    this.#inputBytes += bytes.length;
    if (this.#inputBytes < windowBytes && !this.#reports.isFull) return;
    this.#inputBytes = 0;
    this.#socket.pause();
    this.#report(report.paused);
  }

  #close(): void {
    const socket = this.#socket;
    if (socket.writableLength === 0) return void socket.destroy();
    socket.destroySoon();
    setTimeout(() => socket.destroy(), lingerMs);
  }

  #report(kind: number): void {
    this.#reports.send(kind, this.#id);
  }
}
