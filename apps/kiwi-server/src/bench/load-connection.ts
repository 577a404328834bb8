import type { Socket } from 'node:net';
import { transferError } from '@kiwi/kernel';
import { openSocket } from '@kiwi/migration';
import type { ServerAddress } from '@kiwi/migration';
import { encodeCommand } from '@kiwi/resp-protocol';
import { ReplyCounter } from './reply-counter.ts';

/** A connection that sends commands in batches and only counts the replies. */
export class LoadConnection {
  readonly #socket: Socket;
  readonly #replies = new ReplyCounter();
  #missing = 0;
  #failure: Error | null = null;
  #answered: () => void = () => undefined;

  private constructor(socket: Socket) {
    this.#socket = socket;
    const fail = (error: Error) => {
      this.#failure ??= error;
      this.#answered();
    };
    socket.on('data', (piece: Buffer) => {
      this.#missing -= this.#replies.feed(piece);
      if (this.#missing <= 0) this.#answered();
    });
    socket.on('error', fail);
    socket.on('close', () => fail(new Error('the server closed the connection')));
  }

  static async open(address: ServerAddress): Promise<LoadConnection> {
    const connection = new LoadConnection(await openSocket(address));
    if (address.password !== null) {
      const user = address.user === null ? [] : [address.user];
      await connection.run([encodeCommand(['AUTH', ...user, address.password])]);
    }
    return connection;
  }

  /** Sends commands at once and waits for all replies. Throws if one of them is an error. */
  async run(commands: readonly Buffer[]): Promise<void> {
    this.#missing = commands.length;
    const answered = new Promise<void>((resolve) => (this.#answered = resolve));
    this.#socket.write(commands.length === 1 ? (commands[0] as Buffer) : Buffer.concat(commands));
    await answered;
    if (this.#failure !== null) {
      throw transferError(`The connection was lost: ${this.#failure.message}`, this.#failure);
    }
    if (this.#replies.error !== null) {
      throw transferError(`The server answered: ${this.#replies.error}`);
    }
  }

  close(): void {
    this.#socket.destroy();
  }
}
