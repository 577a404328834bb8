import { connect as connectPlain, isIP } from 'node:net';
import type { Duplex } from 'node:stream';
import { connect as connectEncrypted } from 'node:tls';
import type { ConnectionOptions } from 'node:tls';
import { encodeCommand } from '@kiwi/resp-protocol';

/** Redis sends something at least every ten seconds. */
const silenceMaxMs = 60_000;
/** Lines are replies and announcements. */
const lineBytesMax = 64 * 1024;
const lineFeed = 0x0a;

/** How to reach a Redis. */
export interface SourceAddress {
  readonly host: string;
  readonly port: number;
  /** Null for a connection without TLS. */
  readonly tls: ConnectionOptions | null;
}

/** A connection to a Redis that sends lines first, then data. It is read only as fast as used. */
export class SourceConnection {
  readonly #socket: Duplex;
  readonly #chunks: AsyncIterator<Buffer>;
  #unread: Buffer | null = null;

  constructor(socket: Duplex) {
    this.#socket = socket;
    this.#chunks = socket[Symbol.asyncIterator]() as AsyncIterator<Buffer>;
  }

  /** Rejects when the connection fails or `signal` aborts, which also ends it later. */
  static async open(
    { host, port, tls }: SourceAddress,
    signal: AbortSignal,
  ): Promise<SourceConnection> {
    signal.throwIfAborted();
    const socket =
      tls === null
        ? connectPlain({ host, port })
        : connectEncrypted({ host, port, ...certificateName(host), ...tls });
    socket.setNoDelay(true);
    socket.setTimeout(silenceMaxMs, () =>
      socket.destroy(new Error('it sent nothing for a minute')),
    );
    const abort = () => socket.destroy(new Error('no longer needed'));
    signal.addEventListener('abort', abort, { once: true });
    socket.once('close', () => signal.removeEventListener('abort', abort));
    await new Promise<void>((resolve, reject) => {
      socket.once(tls === null ? 'connect' : 'secureConnect', resolve);
      socket.once('error', (error) => reject(firstOf(error)));
    });
    return new SourceConnection(socket);
  }

  send(...args: readonly string[]): void {
    this.#socket.write(encodeCommand(args));
  }

  /** Sends a command and returns the first line of its reply. */
  ask(...args: readonly string[]): Promise<string> {
    this.send(...args);
    return this.line();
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
    const { value, done } = await this.#chunks.next();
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
}

/** For a name with several addresses, Node.js reports one error without a text around theirs. */
function firstOf(error: Error & { readonly errors?: readonly Error[] }): Error {
  return error.errors?.[0] ?? error;
}

/** The name that the certificate must have. TLS does not allow an address there. */
function certificateName(host: string): { readonly servername?: string } {
  return isIP(host) === 0 ? { servername: host } : {};
}
