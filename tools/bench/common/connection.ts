import { once } from 'node:events';
import { connect } from 'node:net';
import { ReplyCounter } from './reply-counter.ts';

const silenceMsMax = 120_000;
/** Replies are counted as soon as they are read, so all connections share one buffer. */
const buffer = Buffer.alloc(64 * 1024);

/** A client that only counts its replies, so that it takes little CPU time from the server. */
export class Connection {
  #socket;
  #replies = new ReplyCounter();
  #waiting: { resolve(): void; reject(error: Error): void; sinceMs: number } | null = null;
  #failure: Error | null = null;

  constructor(port: number) {
    const fail = (text: string) => {
      this.#failure ??= new Error(`Port ${port} ${text}`);
      this.#waiting?.reject(this.#failure);
      this.close();
    };
    const callback = (length: number) => {
      const problem = this.#replies.read(buffer, length);
      if (problem !== null) fail(`answered with ${problem}`);
      else if (this.#replies.missing <= 0) {
        this.#waiting?.resolve();
        this.#waiting = null;
      }
      return true;
    };
    const watchdog = setInterval(() => {
      const sinceMs = this.#waiting?.sinceMs ?? Infinity;
      if (performance.now() - sinceMs > silenceMsMax) fail('does not answer.');
    }, silenceMsMax);
    this.#socket = connect({
      host: '127.0.0.1',
      port,
      noDelay: true,
      onread: { buffer, callback },
    });
    this.#socket.on('error', (error) => fail(`failed: ${error.message}`));
    this.#socket.on('end', () => fail('closed the connection.'));
    this.#socket.on('close', () => clearInterval(watchdog));
  }

  async opened() {
    if (this.#socket.connecting) await once(this.#socket, 'connect');
  }

  /** @param count the number of these frames, whose replies it waits for */
  send(frames: string | Buffer, count: number) {
    this.#socket.write(frames, 'latin1');
    return this.receive(count);
  }

  /** Waits for replies or messages. It rejects at an error, a nil or an empty array. */
  receive(count: number): Promise<void> {
    if (this.#failure !== null) return Promise.reject(this.#failure);
    this.#replies.missing = count;
    return new Promise((resolve, reject) => {
      this.#waiting = { resolve, reject, sinceMs: performance.now() };
    });
  }

  close() {
    this.#socket.destroy();
  }
}
