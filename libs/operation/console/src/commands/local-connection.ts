import { ReplyDecoder, encodeCommand } from '@kiwi/resp-protocol';
import type { Reply } from '@kiwi/resp-protocol';

/** Where the browser is. CLIENT LIST and the logs show it. */
export interface RemoteEnd {
  readonly host: string | undefined;
  readonly port: number | null;
}

/** The console's end of a connection to the Redis server. */
export interface ServerLine {
  send(bytes: Buffer): void;
  destroy(): void;
}

/** The server's view of a client in its own process. */
export interface LocalClient {
  readonly remote: RemoteEnd;
  received(bytes: Buffer): void;
  closed(): void;
}

/** Opens a connection to the Redis server of this process. */
export type Connect = (client: LocalClient) => ServerLine;

/** Why a connection gave no reply. */
export class ConnectionEndedError extends Error {}

/**
 * A Redis client within this process. The server treats it like any other connection: the same
 * sessions, users and limits.
 */
export class LocalConnection {
  readonly #line: ServerLine;
  readonly #replyBytesMax: number;
  readonly #decoder = new ReplyDecoder();
  readonly #replies: Reply[] = [];
  #receivedBytes = 0;
  #failure: Error | null = null;
  #progressed: () => void = () => undefined;

  /** @param replyBytesMax the connection ends when all its replies together are longer */
  constructor(connect: Connect, remote: RemoteEnd, replyBytesMax: number) {
    this.#replyBytesMax = replyBytesMax;
    this.#line = connect({
      remote,
      received: (bytes) => this.#received(bytes),
      closed: () => this.#fail('The node closed the connection. The command may have run.'),
    });
  }

  /** Sends commands and returns their replies in order. Rejects with a ConnectionEndedError. */
  async run(commands: readonly (readonly string[])[]): Promise<readonly Reply[]> {
    const frames = commands.map((args) => encodeCommand(args));
    this.#line.send(Buffer.concat(frames));
    while (this.#replies.length < commands.length) {
      if (this.#failure !== null) throw this.#failure;
      await new Promise<void>((resolve) => (this.#progressed = resolve));
    }
    return this.#replies.splice(0, commands.length);
  }

  /** Ends the connection. Commands without a reply fail with this text. */
  giveUp(reason: string): void {
    this.#fail(reason);
    this.close();
  }

  close(): void {
    this.#line.destroy();
  }

  #received(bytes: Buffer): void {
    this.#receivedBytes += bytes.length;
    if (this.#receivedBytes > this.#replyBytesMax) {
      const mebibytes = this.#replyBytesMax / 1024 / 1024;
      return this.giveUp(`The reply is longer than ${mebibytes} MiB, so the console drops it.`);
    }
    this.#decoder.feed(bytes);
    for (let reply = this.#decoder.next(); reply !== null; reply = this.#decoder.next()) {
      this.#replies.push(reply);
    }
    this.#progressed();
  }

  #fail(reason: string): void {
    this.#failure ??= new ConnectionEndedError(reason);
    this.#progressed();
  }
}
