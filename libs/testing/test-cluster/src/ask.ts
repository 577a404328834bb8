import { plainReply, RespClient } from '@kiwi/resp-protocol/testing';

interface Server {
  readonly port: number;
}

/** Runs the action with a connection that lives only that long. */
export async function withClient<T>({ port }: Server, action: (client: RespClient) => Promise<T>) {
  const client = await RespClient.connect({ port });
  return action(client).finally(() => client.close());
}

/** Sends one command to a node, over a connection of its own. */
export async function ask(server: Server, ...command: readonly string[]): Promise<unknown> {
  return plainReply(await withClient(server, (client) => client.command(...command)));
}
