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

export interface LoadFigures {
  readonly perSecond: number;
  readonly p50Ms: number;
  readonly p99Ms: number;
  readonly longestMs: number;
}

/**
 * Sends batches on every connection for some seconds, each as soon as the one before is answered.
 * The latency of a command is that of its batch.
 */
export async function measureLoad(
  connections: readonly LoadConnection[],
  seconds: number,
  nextBatch: () => readonly Buffer[],
): Promise<LoadFigures> {
  const latencies: number[] = [];
  let commands = 0;
  const startMs = performance.now();
  const endMs = startMs + 1000 * seconds;
  await Promise.all(
    connections.map(async (connection) => {
      for (let sentMs = performance.now(); sentMs < endMs;) {
        const batch = nextBatch();
        await connection.run(batch);
        const answeredMs = performance.now();
        latencies.push(answeredMs - sentMs);
        commands += batch.length;
        sentMs = answeredMs;
      }
    }),
  );
  const elapsedMs = performance.now() - startMs;
  const sorted = Float64Array.from(latencies).sort();
  const at = (share: number) => sorted[Math.floor(share * (sorted.length - 1))] ?? 0;
  return {
    perSecond: Math.round((1000 * commands) / elapsedMs),
    p50Ms: at(0.5),
    p99Ms: at(0.99),
    longestMs: at(1),
  };
}
