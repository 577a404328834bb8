import { Redis } from 'ioredis';

/** Lends `use` a client that never reconnects or repeats a command. */
export async function withClient(port, use) {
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
