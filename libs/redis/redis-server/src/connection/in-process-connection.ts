import { endpoint } from './connection.ts';
import type { Connection, ConnectionListener } from './connection.ts';

/** A client in the server's process, such as the console. It takes all output at once. */
export interface InProcessClient {
  /** Where its user is. Protected mode checks the host, and CLIENT LIST shows both. */
  readonly remote: { readonly host: string | undefined; readonly port: number | null };
  /** Whether it is served as after CLUSTER FORWARD, which its user may not be allowed to send. */
  readonly coversAllShards?: boolean;
  received(bytes: Buffer): void;
  closed(): void;
}

/** The client's end of its connection. */
export interface InProcessLine {
  send(bytes: Buffer): void;
  destroy(): void;
}

/** A connection without a network. It delivers both directions within the call that sends. */
export class InProcessConnection implements Connection, InProcessLine {
  readonly address: string;
  readonly localAddress = endpoint(undefined, undefined);
  readonly unsentBytes = 0;
  readonly #client: InProcessClient;
  #listener: ConnectionListener | null = null;
  #isClosed = false;

  constructor(client: InProcessClient) {
    this.#client = client;
    this.address = endpoint(client.remote.host, client.remote.port ?? undefined);
  }

  send(bytes: Buffer): void {
    if (!this.#isClosed) this.#listener?.received(bytes, false);
  }

  listen(listener: ConnectionListener): void {
    this.#listener = listener;
  }

  write(bytes: string | Buffer): void {
    if (this.#isClosed) return;
    this.#client.received(typeof bytes === 'string' ? Buffer.from(bytes, 'latin1') : bytes);
  }

  pause(): void {
    // The session keeps what arrives meanwhile, up to `client-query-buffer-limit`.
  }

  resume(): void {
    // Nothing was held back.
  }

  closeWhenStalled(): void {
    // Output never waits.
  }

  end(): void {
    this.destroy();
  }

  destroy(): void {
    if (this.#isClosed) return;
    this.#isClosed = true;
    queueMicrotask(() => {
      this.#listener?.closed();
      this.#client.closed();
    });
  }
}
