import { EventEmitter } from 'node:events';
import type { ShardStream } from '@kiwi/sharding';

/**
 * The part of a socket that a session uses, on a stream from another process. A `Duplex` would add
 * a queue and a callback to every write.
 */
export class GuestSocket extends EventEmitter {
  timeout = 0;
  readonly #stream: ShardStream;
  #timer: NodeJS.Timeout | undefined;
  #isClosed = false;

  constructor(stream: ShardStream, endRequested: () => void) {
    super();
    this.#stream = stream;
    stream.listen({
      data: (bytes) => this.emit('data', bytes),
      drained: () => this.emit('drain'),
      closed: () => this.#close(),
      endRequested,
    });
  }

  get writableLength(): number {
    return this.#stream.unsentBytes;
  }

  write(bytes: string | Buffer): void {
    this.#stream.write(bytes);
  }

  pause(): void {
    this.#stream.pause();
  }

  resume(): void {
    this.#stream.resume();
  }

  setTimeout(ms: number, action: () => void): void {
    this.timeout = ms;
    this.#timer = setTimeout(action, ms);
  }

  destroySoon(): void {
    this.#stream.end();
    this.#close();
  }

  destroy(): void {
    this.#stream.abort();
    this.#close();
  }

  #close(): void {
    if (this.#isClosed) return;
    this.#isClosed = true;
    clearTimeout(this.#timer);
    queueMicrotask(() => this.emit('close'));
  }
}
