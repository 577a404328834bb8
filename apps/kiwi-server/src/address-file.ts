import { writeFile } from 'node:fs/promises';
import { addressFileVariable, reachableHost } from '@kiwi/cluster-config';
import type { Configuration } from '@kiwi/cluster-config';
import type { Logger } from '@kiwi/kernel';

/**
 * Tells the health check of a container where to ask. To find that in the settings, it would have
 * to load Kiwi a second time, within the same memory limit.
 */
export async function writeAddressFile({ server }: Configuration, logger: Logger): Promise<void> {
  const path = process.env[addressFileVariable];
  if (!path) return;
  await writeFile(path, `${reachableHost(server.binding)} ${server.port}\n`).catch(
    (error: unknown) => logger.warn('address_file_not_written', { error }),
  );
}
