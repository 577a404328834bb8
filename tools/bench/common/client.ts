import { Redis } from 'ioredis';

/** Lends `use` a client that never reconnects or repeats a command. */
export async function withClient<T>(port: number, use: (client: Redis) => Promise<T>) {
  const settings = { lazyConnect: true, enableReadyCheck: false, retryStrategy: null };
  const client = new Redis({ host: '127.0.0.1', port, protocol: 2, ...settings });
  // The commands reject with the same error.
  client.on('error', () => undefined);
  try {
    await client.connect();
    return await use(client);
  } finally {
    client.disconnect();
  }
}

/** Sends one command on a new connection. */
export function call(port: number, name: string, ...args: (string | number)[]) {
  return withClient(port, (client) => client.call(name, ...args));
}

/** A reply that must be an array. */
export function listOf(reply: unknown): unknown[] {
  if (!Array.isArray(reply)) throw new Error(`The reply ${String(reply)} is no array.`);
  return reply;
}
