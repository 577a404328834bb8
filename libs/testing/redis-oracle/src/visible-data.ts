import { plainReply } from '@kiwi/resp-protocol/testing';
import type { RespClient } from '@kiwi/resp-protocol/testing';

type Ask = (...args: string[]) => Promise<unknown>;

/**
 * All data of a server as its clients read them, with exact deadlines. Unlike a digest, it shows
 * what differs, and it needs no DUMP that Kiwi can read.
 * @param hasDeliveries whether to show when and how often pending entries were delivered. Redis
 *   does not replicate that when a consumer reads its own again.
 */
export async function visibleDataOf(
  client: RespClient,
  hasDeliveries = true,
): Promise<Record<string, unknown>> {
  const ask: Ask = async (...args) => plainReply(await client.command(...args));
  const libraries = (await ask('FUNCTION', 'LIST', 'WITHCODE')) as unknown[];
  const data: Record<string, unknown> = {
    libraries: libraries.map((library) => fieldsOf(library)['library_code']).sort(),
  };
  const keyspace = String(await ask('INFO', 'keyspace'));
  for (const [, database = ''] of keyspace.matchAll(/^db(\d+):/gm)) {
    await ask('SELECT', database);
    for (const key of (await ask('KEYS', '*')) as string[]) {
      const [value, deadline] = await Promise.all([
        valueOf(ask, key, hasDeliveries),
        ask('PEXPIRETIME', key),
      ]);
      data[`${database} ${key}`] = { value, deadline };
    }
  }
  await ask('SELECT', '0');
  return data;
}

async function valueOf(ask: Ask, key: string, hasDeliveries: boolean): Promise<unknown> {
  const type = await ask('TYPE', key);
  switch (type) {
    case 'string': {
      const value = String(await ask('GET', key));
      // The header of a HyperLogLog caches its count, which a replica computes by itself.
      return value.startsWith('HYLL') ? value.slice(16) : value;
    }
    case 'list':
      return ask('LRANGE', key, '0', '-1');
    case 'set':
      return ((await ask('SMEMBERS', key)) as string[]).sort();
    case 'zset':
      return ask('ZRANGE', key, '0', '-1', 'WITHSCORES');
    case 'hash':
      return hashOf(ask, key);
    case 'stream':
      return streamOf(ask, key, hasDeliveries);
    default:
      return { type };
  }
}

async function hashOf(ask: Ask, key: string): Promise<unknown> {
  const fields = fieldsOf(await ask('HGETALL', key));
  const names = Object.keys(fields).sort();
  const deadlines = await ask('HPEXPIRETIME', key, 'FIELDS', String(names.length), ...names);
  // Redis 7.2 has no such deadlines.
  return { fields, deadlines: Array.isArray(deadlines) ? deadlines : names.map(() => -1) };
}

/**
 * It leaves out the times of consumers and the entries that groups have read, because replicas
 * differ there.
 */
async function streamOf(ask: Ask, key: string, hasDeliveries: boolean): Promise<unknown> {
  const stream = fieldsOf(await ask('XINFO', 'STREAM', key, 'FULL', 'COUNT', '0'));
  const groups = (stream['groups'] as unknown[]).map(fieldsOf);
  const shown = ['entries', 'last-generated-id', 'max-deleted-entry-id', 'entries-added'];
  return {
    stream: shown.map((name) => stream[name]),
    groups: groups.map((group) => [
      group['name'],
      group['last-delivered-id'],
      (group['pending'] as unknown[][]).map((entry) => (hasDeliveries ? entry : entry.slice(0, 2))),
    ]),
  };
}

/** The fields of a reply in which names and values alternate. */
export function fieldsOf(reply: unknown): Record<string, unknown> {
  const items = reply as unknown[];
  return Object.fromEntries(items.flatMap((name, i) => (i % 2 ? [] : [[name, items[i + 1]]])));
}
