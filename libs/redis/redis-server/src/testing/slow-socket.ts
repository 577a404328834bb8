import { Duplex } from 'node:stream';
import { encodeCommand } from '@kiwi/resp-protocol';
import type { ClientSocket } from '../connection/socket-connection.ts';
import type { RedisServer } from '../redis-server.ts';

/** A client that reads only when a test says so. Unlike a real socket, it has no hidden buffers. */
export class SlowSocket extends Duplex implements ClientSocket {
  readonly remoteAddress = '127.0.0.1';
  /** What it has read, as a byte string. */
  received = '';
  #wantedBytes = 0;
  #readNext: (() => void) | null = null;

  /** Connects, and sends these commands in one pipeline. */
  constructor(server: RedisServer, ...lines: readonly string[]) {
    super({ decodeStrings: false, read: () => undefined });
    server.attach(this);
    this.push(Buffer.concat(lines.map((line) => encodeCommand(line.split(' ')))));
  }

  /** Reads at least this much more, as it arrives. */
  accept(bytes = Infinity): this {
    this.#wantedBytes = this.received.length + bytes;
    this.#readNext?.();
    return this;
  }

  override _write(text: string, _encoding: string, done: () => void): void {
    this.#readNext = () => {
      this.#readNext = null;
      this.received += text;
      done();
    };
    if (this.received.length < this.#wantedBytes) this.#readNext();
  }

  readonly setNoDelay = (): void => undefined;
  readonly setKeepAlive = (): void => undefined;
  readonly setTimeout = (): void => undefined;
  readonly destroySoon = (): void => void this.destroy();
}
