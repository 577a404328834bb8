import type { Duplex } from 'node:stream';
import type { Timers } from '@kiwi/kernel';
import { encodeCommand, ReplyDecoder } from '@kiwi/resp-protocol';
import type { Reply } from '@kiwi/resp-protocol';
import type { Dial, Endpoint } from './connect.ts';

/** Redis sends something at least every ten seconds. */
const silenceMaxMs = 60_000;
const silence = 'it sent nothing for a minute';
/** Lines are replies and announcements. */
const lineBytesMax = 64 * 1024;
const replyBytesMax = 16 * 1024 * 1024;
const lineFeed = 0x0a;

/** A connection to a Redis that sends lines first, then data. It is read only as fast as used. */
export class SourceConnection {
  readonly #socket: Duplex;
  readonly #chunks: AsyncIterator<Buffer>;
  readonly #clock: Timers | null;
  #unread: Buffer | null = null;

  /** @param clock with it, a read fails when the Redis stays silent for a minute */
  constructor(socket: Duplex, clock: Timers | null = null) {
    this.#clock = clock;
    this.#socket = socket;
    this.#chunks = socket[Symbol.asyncIterator]() as AsyncIterator<Buffer>;
  }

  /** Rejects when the connection fails or `signal` aborts, which also ends it later. */
  static async open(
    { clock, dial }: { readonly clock: Timers; readonly dial: Dial },
    endpoint: Endpoint,
    signal: AbortSignal,
  ): Promise<SourceConnection> {
    signal.throwIfAborted();
    const end = new AbortController();
    const abort = () => end.abort(new Error('no longer needed'));
    const forget = () => signal.removeEventListener('abort', abort);
    signal.addEventListener('abort', abort);
    const cancel = clock.schedule(silenceMaxMs, () => end.abort(new Error(silence)));
    try {
      const socket = await dial(endpoint, end.signal);
      return new SourceConnection(socket.once('close', forget), clock);
    } catch (error) {
      forget();
      throw error;
    } finally {
      cancel();
    }
  }

  send(...args: readonly string[]): void {
    this.#socket.write(encodeCommand(args));
  }

  /** Sends an empty line, as a Redis replica does while it loads. */
  keepAlive(): void {
    this.#socket.write('\n');
  }

  /** Sends a command and returns the first line of its reply. */
  ask(...args: readonly string[]): Promise<string> {
    this.send(...args);
    return this.line();
  }

  /** Sends a command and returns its whole reply. Nothing else may be on its way. */
  async call(...args: readonly string[]): Promise<Reply> {
    this.send(...args);
    const decoder = new ReplyDecoder();
    for (let bytes = 0; bytes <= replyBytesMax;) {
      const chunk = await this.chunk();
      bytes += chunk.length;
      decoder.feed(chunk);
      const reply = decoder.next();
      if (reply) return reply;
    }
    throw new Error('it sent a reply without an end');
  }

  /** The next line that is not empty. While Redis prepares an answer, it sends empty ones. */
  async line(): Promise<string> {
    let line = Buffer.alloc(0);
    for (;;) {
      const chunk = await this.chunk();
      const end = chunk.indexOf(lineFeed);
      line = Buffer.concat([line, end < 0 ? chunk : chunk.subarray(0, end)]);
      if (line.length > lineBytesMax) throw new Error('it sent a line without an end');
      if (end < 0) continue;
      this.unread(chunk.subarray(end + 1));
      const text = line.toString('latin1').trimEnd();
      if (text !== '') return text;
      line = Buffer.alloc(0);
    }
  }

  /** The next bytes: as many as have arrived. */
  async chunk(): Promise<Buffer> {
    const unread = this.#unread;
    this.#unread = null;
    if (unread !== null) return unread;
    const cancel = this.#clock?.schedule(silenceMaxMs, () => this.close(new Error(silence)));
    const { value, done } = await this.#chunks.next().finally(cancel);
    if (done === true) throw new Error('it closed the connection');
    return value;
  }

  /** Returns bytes that belong to what follows. */
  unread(bytes: Buffer): void {
    if (bytes.length > 0) this.#unread = bytes;
  }

  /** @param reason with which reading fails */
  close(reason?: Error): void {
    this.#socket.destroy(reason);
  }

  [Symbol.dispose](): void {
    this.close();
  }
}
