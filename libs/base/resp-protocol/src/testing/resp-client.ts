import { Queue } from './queue.ts';
import { ReplyDecoder } from '../reply-decoder.ts';
import type { Reply } from '../reply.ts';
import { encodeCommand } from '../encode-command.ts';

type Socket = import('node:net').Socket;

/** The connection has closed, so no more replies will arrive. */
export class ConnectionClosedError extends Error {
  readonly code = 'RESP_CONNECTION_CLOSED';

  constructor() {
    super('the connection is closed');
  }
}

export interface RespClientOptions {
  readonly port: number;
  /** Default `127.0.0.1`. */
  readonly host?: string;
}

/** An argument: text as a byte string (latin1), or bytes. */
export type Argument = string | Buffer;

interface Waiter {
  resolve(reply: Reply, decoder: ReplyDecoder): void;
  reject(error: Error): void;
}

/**
 * A small Redis client for tests and measurements. It returns exactly what it received: errors are
 * replies, nothing is converted, and nothing is retried. Promises reject with a
 * `ConnectionClosedError` when the connection ends, and with a `ReplyFormatError` when the server
 * sends something that is not a reply.
 */
export class RespClient {
  /** Resolves when the connection has ended, whichever side ended it. */
  readonly closed: Promise<void>;
  readonly #socket: Socket;
  readonly #decoder = new ReplyDecoder();
  /** Callers that await replies, in the order of the commands. */
  readonly #waiting = new Queue<Waiter>();
  /**
   * Callers that await messages, and messages that no caller awaits yet. One of the two is empty.
   */
  readonly #receivers = new Queue<Waiter>();
  readonly #received = new Queue<Reply>();
  #end: Error | null = null;

  private constructor(socket: Socket) {
    this.#socket = socket;
    socket.setNoDelay(true);
    socket.on('data', (chunk: Buffer) => this.#read(chunk));
    // 'close' follows every error. Without a listener, the error would end the process.
    socket.on('error', () => undefined);
    this.closed = new Promise((resolve) => {
      socket.once('close', () => {
        this.#stop(new ConnectionClosedError());
        resolve();
      });
    });
  }

  /** @throws the error of `node:net` (see its `code`, such as `ECONNREFUSED`) */
  static async connect({ port, host = '127.0.0.1' }: RespClientOptions): Promise<RespClient> {
    // Loaded on demand, so that using only the decoder does no I/O.
    const { connect } = await import('node:net');
    const socket = connect({ port, host });
    await new Promise<void>((resolve, reject) => {
      socket.once('error', reject);
      socket.once('connect', () => {
        socket.off('error', reject);
        resolve();
      });
    });
    return new RespClient(socket);
  }

  /** Sends one command. Resolves with its reply, which may be an error. */
  command(...args: readonly Argument[]): Promise<Reply> {
    const reply = this.#await((resolve) => resolve);
    this.write(encodeArguments(args));
    return reply;
  }

  /** Sends one command. Resolves with the exact bytes of its reply. */
  raw(args: readonly Argument[]): Promise<Buffer> {
    const bytes = this.#await<Buffer>((resolve) => (_, decoder) => resolve(decoder.lastBytes()));
    // The commands of a pipeline leave in one system call.
    this.#socket.cork();
    process.nextTick(() => this.#socket.uncork());
    this.write(encodeArguments(args));
    return bytes;
  }

  /** Sends all commands in one write. Resolves with their replies in order. */
  pipeline(commands: readonly (readonly Argument[])[]): Promise<Reply[]> {
    const replies = commands.map(() => this.#await<Reply>((resolve) => resolve));
    this.write(Buffer.concat(commands.map(encodeArguments)));
    return Promise.all(replies);
  }

  /**
   * Sends raw bytes without awaiting a reply: for malformed input, and for commands that are
   * answered by messages.
   */
  write(bytes: Buffer): void {
    if (this.#end === null) this.#socket.write(bytes);
  }

  /** Sends one command whose answers are read with `receive`: SUBSCRIBE, MONITOR. */
  send(...args: readonly Argument[]): void {
    this.write(encodeArguments(args));
  }

  /** The next message: a RESP3 push, or a reply that no command awaits. */
  receive(): Promise<Reply> {
    const reply = this.#received.take();
    if (reply !== undefined) return Promise.resolve(reply);
    return this.#await<Reply>((resolve) => resolve, this.#receivers);
  }

  /** Stops reading, to simulate a client that never catches up. */
  pause(): void {
    this.#socket.pause();
  }

  /** Ends the connection; resolves once it is closed. */
  close(): Promise<void> {
    while (this.#socket.writableCorked > 0) this.#socket.uncork();
    this.#socket.destroy();
    return this.closed;
  }

  #await<T = Reply>(
    deliver: (resolve: (value: T) => void) => Waiter['resolve'],
    queue = this.#waiting,
  ): Promise<T> {
    if (this.#end !== null) return Promise.reject(this.#end);
    return new Promise<T>((resolve, reject) => queue.push({ resolve: deliver(resolve), reject }));
  }

  #read(chunk: Buffer): void {
    this.#decoder.feed(chunk);
    try {
      for (let reply = this.#decoder.next(); reply !== null; reply = this.#decoder.next()) {
        this.#deliver(reply);
      }
    } catch (error) {
      this.#stop(error as Error);
      this.#socket.destroy();
    }
  }

  #deliver(reply: Reply): void {
    const waiter = reply.type === 'push' ? undefined : this.#waiting.take();
    const receiver = waiter ?? this.#receivers.take();
    if (receiver === undefined) this.#received.push(reply);
    else receiver.resolve(reply, this.#decoder);
  }

  #stop(error: Error): void {
    if (this.#end !== null) return;
    this.#end = error;
    for (const queue of [this.#waiting, this.#receivers]) {
      for (let waiter = queue.take(); waiter !== undefined; waiter = queue.take()) {
        waiter.reject(error);
      }
    }
  }
}

function encodeArguments(args: readonly Argument[]): Buffer {
  if (args.every((arg) => typeof arg === 'string')) return encodeCommand(args);
  const parts: Buffer[] = [Buffer.from(`*${args.length}\r\n`)];
  for (const arg of args) {
    const bytes = typeof arg === 'string' ? Buffer.from(arg, 'latin1') : arg;
    parts.push(Buffer.from(`$${bytes.length}\r\n`), bytes, Buffer.from('\r\n'));
  }
  return Buffer.concat(parts);
}
