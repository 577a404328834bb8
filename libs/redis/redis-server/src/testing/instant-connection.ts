import { encodeCommand } from '@kiwi/resp-protocol';
import type { InProcessLine } from '../connection/in-process-connection.ts';
import type { RedisServer } from '../redis-server.ts';

/**
 * A client without a network. Both directions are delivered immediately, so tests can send a
 * command between two steps of the server.
 */
export class InstantConnection {
  /** Everything that the server has sent, as a byte string. */
  received = '';
  isClosed = false;
  /** It is called for everything that the server sends. */
  onReceived: () => void = () => undefined;
  readonly #line: InProcessLine;

  constructor(server: RedisServer, host = '127.0.0.1') {
    this.#line = server.connectInProcess({
      remote: { host, port: 4711 },
      received: (bytes) => {
        this.received += bytes.toString('latin1');
        this.onReceived();
      },
      closed: () => (this.isClosed = true),
    });
  }

  send(...args: readonly string[]): void {
    this.#line.send(encodeCommand(args));
  }

  destroy(): void {
    this.#line.destroy();
  }
}
