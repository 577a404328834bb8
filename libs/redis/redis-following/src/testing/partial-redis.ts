import { createServer } from 'node:net';
import type { AddressInfo, Server } from 'node:net';
import { RequestParser } from '@kiwi/resp-protocol';

/** Pretends to be a Redis with this RDB file. It may send only the beginning. */
export class PartialRedis {
  readonly #server: Server;

  private constructor(server: Server) {
    this.#server = server;
  }

  /**
   * @param stream what it replicates after the file
   * @param replies the encoded replies to further calls, by their words
   */
  static async start(
    file: Buffer,
    sentBytes: number,
    stream = '',
    replies: Readonly<Record<string, string>> = {},
  ): Promise<PartialRedis> {
    const server = createServer((socket) => {
      const parser = new RequestParser();
      socket.on('error', () => undefined);
      socket.on('data', (chunk) => {
        parser.feed(chunk);
        for (let args = parser.next(); args !== null; args = parser.next()) {
          const reply = replies[args.join(' ')];
          if (reply !== undefined) socket.write(reply);
          else if (args[0] === 'PING') socket.write('+PONG\r\n');
          else if (args[0] === 'PSYNC') {
            socket.write(`+FULLRESYNC ${'a'.repeat(40)} 100\r\n\n\n$${file.length}\r\n`);
            socket.write(file.subarray(0, sentBytes));
            socket.write(stream, 'latin1');
          } else if (args[1] !== 'ACK') socket.write('-ERR unknown command\r\n');
        }
      });
    });
    await new Promise<void>((resolve) => server.listen(0, '127.0.0.1', resolve));
    return new PartialRedis(server);
  }

  get port(): number {
    return (this.#server.address() as AddressInfo).port;
  }

  /** Accepts no more connections. */
  stop(): void {
    this.#server.close();
  }
}
