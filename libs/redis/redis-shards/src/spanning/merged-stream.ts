import { createHash } from 'node:crypto';
import { setMaxListeners } from 'node:events';
import { messageOf } from '@kiwi/kernel';
import { sendSignsOfLife } from '@kiwi/redis-server';
import type { Shards } from '@kiwi/redis-server';
import { allShards, checkShardFiles, foundingCountOf } from '@kiwi/sharding';
import type { PinnedList } from '@kiwi/sharding';
import { rdbEndBytes, ShardFeed } from './shard-feed.ts';
import { runHere } from '../spanning-call.ts';
import type { SpanningCall, SpanningCommand } from '../spanning-call.ts';

/** A checksum of zero means that there is none. */
const rdbEnd = Buffer.alloc(rdbEndBytes).fill(0xff, 0, 1);

/** The replication id of the merged stream. A cluster recognises itself by it. */
export function mergedStreamId({ map }: Pick<Shards, 'map'>): string {
  return createHash('sha1').update(`kiwi-shards-${map.clusterId}`).digest('hex');
}

/**
 * SYNC and PSYNC with shards: one RDB file with the keys of all shards, and then their writes as
 * they arrive. That order is not repeatable, so a replica that connects again gets all data again.
 * With one shard in use, a member of that shard sends its own stream, as without shards.
 */
export const sendMergedStream: SpanningCommand = async (call) => {
  const { session } = call;
  const downstream = session.asReplica();
  if (downstream.merging === null) {
    const { index, count, isServing } = call.router.network;
    // An export has no stream that a move would end, so the slots of its file must be checked.
    downstream.needsAllSlots ||=
      index === 0 && count === 1 && isServing && !downstream.wantsOnlyData;
    if (downstream.needsAllSlots) return runHere(call);
    const end = (downstream.merging = new AbortController());
    setMaxListeners(0, end.signal);
    send(call, end.signal).catch((error: unknown) => {
      if (session.closed) return;
      session.context.logger.info('replica_disconnected', { client: session.address, error });
      session.end();
      end.abort();
    });
  }
  return '';
};

async function send(call: SpanningCall, signal: AbortSignal): Promise<void> {
  const { session, router, command } = call;
  const downstream = session.asReplica();
  const { feeds, pinned } = await openFeeds(call, signal);
  const { head } = feeds[0] as ShardFeed;
  const bytes = feeds.reduce((sum, { keyBytes }) => sum + keyBytes, head.length + rdbEndBytes);
  const position = `+FULLRESYNC ${mergedStreamId(router.network)} 0\r\n`;
  await downstream.send(
    Buffer.from(`${command.info.name === 'psync' ? position : ''}$${bytes}\r\n`),
  );
  await downstream.send(head);
  for (const feed of feeds) for await (const piece of feed.keys()) await downstream.send(piece);
  await downstream.send(rdbEnd);
  await Promise.all(
    feeds.map(async (feed) => {
      for await (const piece of feed.writes(pinned, feeds.length === 1))
        await downstream.send(piece);
    }),
  );
}

async function openFeeds(
  { session, router: { network } }: SpanningCall,
  signal: AbortSignal,
): Promise<{ feeds: ShardFeed[]; pinned: PinnedList }> {
  const endSigns = sendSignsOfLife(session.context.clock, session);
  try {
    const open = (shard: number) => ShardFeed.open(session, network, shard, signal);
    const feeds = await Promise.all(allShards(network.count).map(open));
    const files = feeds.map(({ fields }) => fields);
    const pinned = checkShardFiles(files, foundingCountOf(network.map));
    return { feeds, pinned: pinned ?? network.pinnedDatabases };
  } catch (error) {
    // With this error, replicas try again later.
    session.refuse(`NOMASTERLINK ${messageOf(error)}`);
    throw error;
  } finally {
    endSigns();
  }
}
