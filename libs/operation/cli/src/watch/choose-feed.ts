import { randomBytes } from 'node:crypto';
import { feedEvents } from '@kiwi/keyspace';
import { ReplyError } from '@kiwi/redis-client';
import type { PlainReply } from '@kiwi/resp-protocol';
import type { FailoverClient } from './failover-client.ts';

/** The fields of FEED INFO that a watcher needs. */
export interface FeedInfo {
  readonly name: string;
  readonly prefix: string;
  readonly events: string;
  readonly values: number;
  readonly ttl: number;
  readonly position: string;
}

/** So long a feed outlives a watcher that is killed, and so long the cluster may be away. */
export const ownFeedSeconds = 60;

/** Turns names and values, which alternate, into an object. */
export function fieldsOf<Fields>(reply: PlainReply): Fields {
  const items = reply as readonly PlainReply[];
  const pairs = items.flatMap((name, i) => (i % 2 === 0 ? [[name, items[i + 1]]] : []));
  return Object.fromEntries(pairs) as Fields;
}

export async function feedInfo(client: FailoverClient, name: string): Promise<FeedInfo> {
  return fieldsOf(await client.call('FEED', 'INFO', name));
}

/** The narrowest lasting feed that has every change of these keys, and that the user may read. */
export async function existingFeed(client: FailoverClient, prefix: string) {
  const feeds: FeedInfo[] = [];
  for (const name of (await client.call('FEED', 'LIST')) as string[]) {
    const feed = await feedInfo(client, name).catch(unlessOutOfReach);
    // A feed with a TTL ends with the program that has created it.
    if (feed?.ttl === 0 && feed.events === feedEvents.join() && prefix.startsWith(feed.prefix))
      feeds.push(feed);
  }
  for (const feed of feeds.sort(
    (a, b) => b.prefix.length - a.prefix.length || b.values - a.values,
  )) {
    const read = client.call('XREAD', 'COUNT', '1', 'STREAMS', `__feed__:${feed.name}`, '$');
    if ((await read.catch(unlessOutOfReach)) !== undefined) return feed;
  }
  return null;
}

function unlessOutOfReach(error: unknown): undefined {
  if (error instanceof ReplyError && /^NOPERM .* key|^ERR There is no feed/.test(error.reply))
    return;
  throw error;
}

/** A feed for one watcher. The command creates it, and renews it when it is repeated. */
export function ownFeed(prefix: string): { name: string; command: readonly string[] } {
  const name = `watch-${randomBytes(6).toString('hex')}`;
  const limits = ['MAXBYTES', '16mb', 'MAXAGE', '600', 'TTL', String(ownFeedSeconds)];
  return { name, command: ['FEED', 'CREATE', name, 'PREFIX', prefix, ...limits] };
}
