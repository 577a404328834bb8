import type { SourceConnection } from '@kiwi/redis-client';

/**
 * Whether libraries take this server for a single Redis. A user for replication may run HELLO, but
 * often no CLUSTER command. Another Kiwi calls itself standalone, and yet may describe a cluster.
 */
export async function isSingleServer(connection: SourceConnection): Promise<boolean> {
  const hello = await connection.call('HELLO', '2');
  const fields = hello.type === 'array' ? hello.items : [];
  if (!fields.some((field) => field.type === 'bulk' && field.value === 'standalone')) return false;
  return (await connection.call('CLUSTER', 'INFO')).type === 'error';
}
