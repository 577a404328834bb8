import { Duplex } from 'node:stream';
import type { ClientSocket } from '@kiwi/redis-server';
import type { Receiver } from '@kiwi/redis-server/connection';
import { order, report } from './messages.ts';
import { messageBytesMax } from './ring.ts';
import type { RingWriter } from './ring.ts';

/**
 * So much output counts as sent before the thread confirms it, as it would in the system's buffer.
 * All the rest passes through the stream, where it counts towards the memory limits.
 */
const unconfirmedBytesMax = 32 * 1024;

const closedByThread = new Error('the I/O thread has lost the connection');

/** The main thread's end of a socket that an I/O thread reads and writes. */
export class ThreadSocket extends Duplex implements ClientSocket {
  readonly remoteAddress: string | undefined;
  readonly remotePort: number | undefined;
  readonly localAddress: string | undefined;
  readonly localPort: number | undefined;
  readonly #orders: RingWriter;
  readonly #id: number;
  #borrower: Receiver | null = null;
  #unconfirmedBytes = 0;
  #isThreadPaused = false;
  #isClosedByThread = false;
  #timeout: NodeJS.Timeout | undefined;
  /** These wait for the reports of the same names. */
  #flushed: (() => void) | null = null;
  #closed: (() => void) | null = null;
  readonly #polled: (() => void)[] = [];

  constructor(orders: RingWriter, id: number, original: ClientSocket) {
    super({ allowHalfOpen: true });
    this.#orders = orders;
    this.#id = id;
    this.remoteAddress = original.remoteAddress;
    this.remotePort = original.remotePort;
    this.localAddress = original.localAddress;
    this.localPort = original.localPort;
  }

  /** Takes a report of the thread. Its bytes are lent. */
  receive(kind: number, bytes: Buffer): void {
    if (kind === report.closed) {
      this.#isClosedByThread = true;
      this.#closed?.();
      // After an error, a session still runs the commands that it has received.
      this.destroy(this.#borrower === null ? undefined : closedByThread);
    } else if (this.destroyed) return;
    else if (kind === report.input) {
      this.#timeout?.refresh();
      if (this.#borrower !== null && this.#isFlowing) this.#borrower(bytes, true);
      else this.push(Buffer.from(bytes));
    } else if (kind === report.paused) {
      this.#isThreadPaused = true;
      if (this.readableLength < this.readableHighWaterMark) this._read();
    } else if (kind === report.flushed) {
      this.#timeout?.refresh();
      this.#unconfirmedBytes = 0;
      this.#flushed?.();
    } else if (kind === report.polled) this.#polled.shift()?.();
    else if (kind === report.ended) {
      this.push(null);
      // As in `net.Socket`, the end is reported even if nobody reads.
      this.read(0);
    }
  }

  lendInput(received: Receiver): void {
    this.#borrower = received;
  }

  tryWrite(bytes: Buffer, length: number): number {
    if (this.#unconfirmedBytes + length > unconfirmedBytesMax || this.#orders.isFull) return 0;
    this.#unconfirmedBytes += length;
    this.#orders.send(order.write, this.#id, bytes, length);
    return length;
  }

  poll(done: () => void): void {
    this.#polled.push(done);
    this.#orders.send(order.poll, this.#id);
  }

  /** Both options are set before the socket moves. */
  readonly setNoDelay = (): this => this;
  readonly setKeepAlive = (): this => this;

  setTimeout(ms: number, callback?: () => void): this {
    clearTimeout(this.#timeout);
    this.#timeout = ms === 0 ? undefined : setTimeout(() => this.emit('timeout'), ms).unref();
    return callback === undefined ? this : this.once('timeout', callback);
  }

  destroySoon(): void {
    if (this.writable) this.end();
    if (this.writableFinished) this.destroy();
    else this.once('finish', () => this.destroy());
  }

  override _read(): void {
    if (this.#isThreadPaused) this.#orders.send(order.resume, this.#id);
    this.#isThreadPaused = false;
  }

  /** Sends one piece at a time, so that a large reply does not hold up the other connections. */
  override _writev(chunks: readonly { chunk: Buffer }[], done: () => void): void {
    const sendFrom = (bytes: Buffer): void => {
      const rest = bytes.subarray(messageBytesMax);
      this.#flushed = rest.length === 0 ? done : () => sendFrom(rest);
      this.#orders.send(order.write, this.#id, bytes, bytes.length - rest.length);
      this.#orders.send(order.flush, this.#id);
    };
    const all = chunks.map(({ chunk }) => chunk);
    sendFrom(all.length === 1 ? (all[0] as Buffer) : Buffer.concat(all));
  }

  override _final(done: () => void): void {
    this.#flushed = done;
    this.#orders.send(order.end, this.#id);
  }

  /** It emits `close` when the descriptor is free. */
  override _destroy(error: Error | null, done: (error: Error | null) => void): void {
    clearTimeout(this.#timeout);
    if (this.#isClosedByThread) return done(error);
    this.#closed = () => done(error);
    this.#orders.send(order.close, this.#id);
  }

  get #isFlowing(): boolean {
    return this.readableLength === 0 && !this.isPaused();
  }
}
