import { transferError } from '@kiwi/kernel';
import { Redis } from 'ioredis';
import { askPassword } from './ask-password.ts';
import { tlsOptions } from './server-address.ts';
import type { ServerAddress } from './server-address.ts';

/**
 * Connects to a Redis or a Kiwi. The password comes from the address, the variable or the terminal.
 */
export async function connectRedis(
  address: ServerAddress,
  passwordVariable: string,
): Promise<Redis> {
  const { host, port, isEncrypted, user, password } = address;
  const open = async (secret: string | null): Promise<Redis> => {
    const redis = new Redis({
      host,
      port,
      ...(isEncrypted && { tls: tlsOptions(address) }),
      ...(user !== null && { username: user }),
      ...(secret !== null && { password: secret }),
      lazyConnect: true,
      enableReadyCheck: false,
      retryStrategy: () => null,
    });
    let cause: Error | null = null;
    redis.on('error', (error: Error) => (cause = error));
    try {
      await redis.connect();
      await redis.ping();
      return redis;
    } catch (error) {
      redis.disconnect();
      throw cause ?? error;
    }
  };
  const known = password ?? process.env[passwordVariable] ?? null;
  try {
    return await open(known).catch(async (error: Error) => {
      if (known !== null || !error.message.startsWith('NOAUTH')) throw error;
      return open(await askPassword(`${host}:${port}`, passwordVariable));
    });
  } catch (error) {
    throw transferError(`Cannot connect to ${host}:${port}: ${(error as Error).message}`, error);
  }
}
