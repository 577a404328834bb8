import { Duplex } from 'node:stream';
import type { Cancel } from '@kiwi/kernel';
import type { SeededRandom } from '@kiwi/kernel/testing';
import type { ClientSocket } from '@kiwi/redis-server';
import type { Receiver } from '@kiwi/redis-server/connection';
import type { EventLoop } from '../time/event-loop.ts';
import { Violation } from '../violation.ts';
import type { TcpEnd, TcpReader } from './tcp-end.ts';

/** Node.js reads at most this much at a time. */
const chunkBytesMax = 65_536;
const splitProbability = 0.1;
/** All sockets lend their input from here, as those of a real process do. */
const lentBuffer = Buffer.alloc(chunkBytesMax);

/** What `net.Socket` is to a real connection. */
export class SimulatedSocket extends Duplex implements ClientSocket {
  readonly tcp: TcpEnd;
  readonly remoteAddress: string;
  readonly remotePort: number;
  readonly localAddress: string;
  readonly localPort: number;
  readonly #random: SeededRandom;
  readonly #loop: EventLoop;
  readonly #reader: TcpReader = {
    wants: (payload) => payload === null || (this.#wantsData && Buffer.isBuffer(payload)),
    read: (payload) => this.#take(payload as Buffer | null),
    failed: (error) => this.destroy(error),
  };
  #wantsData = true;
  #hasEnded = false;
  #borrower: Receiver | null = null;
  #isConnected: boolean;
  #activeAt = 0;
  #stopTimeout: Cancel | null = null;

  constructor(tcp: TcpEnd, random: SeededRandom, side: 'dialing' | 'accepting') {
    super({ allowHalfOpen: side === 'accepting' });
    this.tcp = tcp;
    this.#random = random;
    this.remoteAddress = tcp.remote.host;
    this.remotePort = tcp.remote.port;
    this.localAddress = tcp.local.host;
    this.localPort = tcp.local.port;
    this.#isConnected = side === 'accepting';
    this.#loop = tcp.loop;
    tcp.reader = this.#reader;
    if (tcp.isShared) this.#readAgain();
  }

  /** Leaves the connection to another process, until the socket is resumed. */
  suspend(): TcpEnd {
    this.pause();
    while (this.readableLength > 0) this.read();
    this.tcp.reader = null;
    if (this.#hasEnded) this.tcp.unreadEnd();
    this.once('resume', () => this.#readAgain());
    return this.tcp;
  }

  /** The handshake of a dialing socket has succeeded. */
  connected(): void {
    this.#isConnected = true;
    this.emit('connect');
  }

  setNoDelay(): this {
    return this;
  }

  setKeepAlive(enable: boolean, idleMs: number, intervalMs: number, probes: number): this {
    this.tcp.keepAlive(enable ? { idleMs, intervalMs, probes } : null);
    return this;
  }

  setTimeout(ms: number, callback?: () => void): this {
    this.#stopTimeout?.();
    if (ms === 0) return this;
    if (callback !== undefined) this.once('timeout', callback);
    const { loop } = this.tcp;
    const check = (): void => {
      const leftMs = this.#activeAt + ms - loop.scheduler.now;
      if (leftMs < 1) this.emit('timeout');
      else this.#stopTimeout = loop.after(leftMs, check);
    };
    this.#activeAt = loop.scheduler.now;
    this.#stopTimeout = loop.after(ms, check);
    return this;
  }

  destroySoon(): void {
    if (this.writable) this.end();
    if (this.writableFinished) this.destroy();
    else this.once('finish', () => this.destroy());
  }

  lendInput(received: Receiver): void {
    this.#borrower = received;
  }

  tryWrite(bytes: Buffer, length: number): number {
    const mostBytes = Math.min(length, this.tcp.freeBytes);
    const isPartial = this.#random.chance(splitProbability);
    const size = isPartial ? this.#random.integer(0, mostBytes) : mostBytes;
    this._writev([{ chunk: bytes.subarray(0, size) }], () => undefined);
    return size;
  }

  override _read(): void {
    this.#wantsData = true;
    this.tcp.readOn();
  }

  override _writev(chunks: { chunk: Buffer }[], done: () => void): void {
    if (this.tcp.reader !== this.#reader) this.#readAgain();
    if (!this.#isConnected) return void this.once('connect', () => this._writev(chunks, done));
    this.#activeAt = this.tcp.loop.scheduler.now;
    // This makes a copy, because the writer may use its buffer again.
    const bytes = Buffer.concat(chunks.map(({ chunk }) => chunk));
    if (bytes.length === 0) done();
    for (let start = 0; start < bytes.length;) {
      const mostBytes = Math.min(bytes.length - start, chunkBytesMax);
      const isSplit = this.#random.chance(splitProbability);
      const size = isSplit ? this.#random.integer(1, mostBytes) : mostBytes;
      const laterMs = start === 0 ? 0 : this.#random.between(0.01, 0.3);
      const piece = bytes.subarray(start, (start += size));
      this.tcp.write(piece, size, start === bytes.length ? done : undefined, laterMs);
    }
  }

  override _final(done: () => void): void {
    if (this.#isConnected) this.tcp.write(null, 0, done);
    else this.once('connect', () => this._final(done));
  }

  override _destroy(error: Error | null, done: (error: Error | null) => void): void {
    this.#stopTimeout?.();
    if (this.tcp.reader === this.#reader) this.tcp.reader = null;
    this.tcp.closeIn(this.#loop);
    done(error);
  }

  /** A process learns only now that a connection has broken while another one used it. */
  #readAgain(): void {
    const { tcp } = this;
    if (this.destroyed) return;
    if (tcp.reader !== null && tcp.reader !== this.#reader && tcp.loop.state !== 'ended')
      throw new Violation('one reader', `two processes use the socket of ${this.remotePort}`);
    tcp.reader = this.#reader;
    tcp.useIn(this.#loop);
    if (!tcp.isOpen) this.#loop.after(0, () => this.destroy(new Error('read ECONNRESET')));
  }

  #take(chunk: Buffer | null): void {
    if (this.#hasEnded) return;
    this.#hasEnded = chunk === null;
    this.#activeAt = this.tcp.loop.scheduler.now;
    const isFlowing = this.readableLength === 0 && !this.isPaused();
    if (chunk !== null && this.#borrower !== null && isFlowing) {
      const lent = lentBuffer.subarray(0, chunk.copy(lentBuffer));
      this.#borrower(lent, true);
      return void lent.fill('?');
    }
    this.#wantsData = this.push(chunk);
    // As in `net.Socket`, the end is reported even if nobody reads.
    if (chunk === null) this.read(0);
  }
}
