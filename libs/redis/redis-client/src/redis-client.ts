import type { Socket } from 'node:net';
import { KiwiError, operationError } from '@kiwi/kernel';
import { encodeCommand, ReplyDecoder, ReplySplitter, textOf, typeOf } from '@kiwi/resp-protocol';
import type { RawReply, Reply } from '@kiwi/resp-protocol';
import { connect } from './connect.ts';
import { hostAndPort } from './server-address.ts';
import type { ServerAddress } from './server-address.ts';

/** The server has answered a command with an error. */
export class ReplyError extends KiwiError {
  /** The server's error, without the leading `-`. */
  readonly reply: string;

  constructor(server: string, command: string, reply: string) {
    super('network', 'KIWI_TRANSFER_FAILED', `${server} refused ${command}: ${reply}`);
    this.reply = reply;
  }
}

/**
 * A client for commands that have one reply each. Commands of one turn of the event loop leave
 * together. Arguments and replies are byte strings. It does not reconnect.
 */
export class RedisClient {
  readonly #socket: Socket;
  readonly #server: string;
  /** Each receives its reply, or the error that has ended the connection. */
  readonly #waiting: ((reply: RawReply | Error) => void)[] = [];
  #failure: Error | null = null;

  private constructor(socket: Socket, server: string) {
    this.#socket = socket;
    this.#server = server;
    const replies = new ReplySplitter((reply) => this.#waiting.shift()?.(reply));
    socket.on('data', (chunk: Buffer) => replies.feed(chunk.toString('latin1')));
    socket.on('error', (error) => this.#fail(error));
    socket.on('close', () => this.#fail(new Error('the server closed the connection')));
  }

  static async connect(address: ServerAddress): Promise<RedisClient> {
    return new RedisClient(await connect(address), hostAndPort(address));
  }

  /** @throws ReplyError for an error reply, and KiwiError when the connection is lost */
  async call(...args: readonly string[]): Promise<Reply> {
    const decoder = new ReplyDecoder();
    decoder.feed(bytesOf(await this.#send(args)));
    return decoder.next() as Reply;
  }

  /** As `call`, for a bulk reply, which may be longer than a string can be. */
  async bytes(...args: readonly string[]): Promise<Buffer | null> {
    const reply = bytesOf(await this.#send(args));
    const start = reply.indexOf('\n') + 1;
    return start === reply.length ? null : reply.subarray(start, -2);
  }

  /** Returns a section of INFO. */
  async info(section: string): Promise<string> {
    return (await this.bytes('INFO', section))?.toString() ?? '';
  }

  close(): void {
    this.#socket.destroy();
  }

  [Symbol.dispose](): void {
    this.close();
  }

  #send(args: readonly string[]): Promise<RawReply> {
    if (this.#failure !== null) return Promise.reject(this.#failure);
    if (this.#socket.writableCorked === 0) {
      this.#socket.cork();
      process.nextTick(() => this.#socket.uncork());
    }
    this.#socket.write(encodeCommand(args));
    return new Promise((resolve, reject) =>
      this.#waiting.push((reply) => {
        if (reply instanceof Error) reject(reply);
        else if (typeOf(reply) !== '-') resolve(reply);
        else reject(new ReplyError(this.#server, args[0] ?? '', textOf(reply).slice(1, -2)));
      }),
    );
  }

  #fail(cause: Error): void {
    const message = `The connection to ${this.#server} was lost: ${cause.message}`;
    this.#failure ??= operationError(message, cause);
    for (const settle of this.#waiting.splice(0)) settle(this.#failure);
  }
}

function bytesOf(reply: RawReply): Buffer {
  if (typeof reply === 'string') return Buffer.from(reply, 'latin1');
  return Buffer.concat(reply.map((piece) => Buffer.from(piece, 'latin1')));
}
