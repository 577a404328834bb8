import type { Socket } from 'node:net';
import { connect } from '@kiwi/redis-client';
import type { ServerAddress } from '@kiwi/redis-client';
import { ReplySplitter, textOf, typeOf } from '@kiwi/resp-protocol';
import { CliError } from '../cli-error.ts';

/** A connection that sends commands in batches and only counts the replies. */
export class LoadConnection {
  readonly #socket: Socket;
  #missing = 0;
  /** The first error among the replies. */
  #refusal: string | null = null;
  #failure: Error | null = null;
  #answered: () => void = () => undefined;

  private constructor(socket: Socket) {
    this.#socket = socket;
    const fail = (error: Error) => {
      this.#failure ??= error;
      this.#answered();
    };
    const replies = new ReplySplitter((reply) => {
      if (typeOf(reply) === '-') this.#refusal ??= textOf(reply).slice(1).trim();
      if (--this.#missing <= 0) this.#answered();
    });
    socket.on('data', (piece: Buffer) => replies.feed(piece.toString('latin1')));
    socket.on('error', fail);
    socket.on('close', () => fail(new Error('the server closed the connection')));
  }

  static async open(address: ServerAddress): Promise<LoadConnection> {
    return new LoadConnection(await connect(address));
  }

  /** Sends commands at once and waits for all replies. Throws if one of them is an error. */
  async run(commands: readonly Buffer[]): Promise<void> {
    this.#missing = commands.length;
    const answered = new Promise<void>((resolve) => (this.#answered = resolve));
    this.#socket.write(commands.length === 1 ? (commands[0] as Buffer) : Buffer.concat(commands));
    await answered;
    if (this.#failure !== null) {
      throw new CliError(`The connection was lost: ${this.#failure.message}`);
    }
    if (this.#refusal !== null) {
      throw new CliError(`The server answered: ${this.#refusal}`);
    }
  }

  close(): void {
    this.#socket.destroy();
  }
}
