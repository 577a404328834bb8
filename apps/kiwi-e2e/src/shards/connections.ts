import { plainReply, RespClient } from '@kiwi/resp-protocol/testing';

/** A client whose replies are plain values. Calling it sends a command. */
export interface Connection {
  (...args: string[]): Promise<unknown>;
  pipeline(...commands: (readonly string[])[]): Promise<unknown[]>;
  /** The next message or reply that nobody has asked for. */
  receive(): Promise<unknown>;
  readonly client: RespClient;
}

/** The connections of a test. */
export class Connections {
  readonly #clients: RespClient[] = [];

  async open(port: number): Promise<Connection> {
    const client = await RespClient.connect({ port });
    this.#clients.push(client);
    return Object.assign(async (...args: string[]) => plainReply(await client.command(...args)), {
      pipeline: async (...all: (readonly string[])[]) =>
        (await client.pipeline(all)).map(plainReply),
      receive: async () => plainReply(await client.receive()),
      client,
    });
  }

  async closeAll(): Promise<void> {
    await Promise.all(this.#clients.splice(0).map((client) => client.close()));
  }
}
