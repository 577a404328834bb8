import { formatStreamId } from '@kiwi/datatypes';
import type { StreamId } from '@kiwi/datatypes';
import type { FeedSummary } from '@kiwi/keyspace';
import type { ReplySink } from '@kiwi/resp-protocol';
import { writeFacts, writeFields } from '../stream/write-entries.ts';

/** Writes the reply of FEED INFO. */
export function writeFeedInfo(
  feed: FeedSummary,
  { position, floor }: { readonly position: StreamId; readonly floor: StreamId },
  reply: ReplySink,
): void {
  const facts = {
    name: feed.name,
    database: feed.db,
    prefix: feed.prefix,
    events: feed.events.join(),
    values: feed.valueBytesMax,
    maxbytes: feed.bytesMax,
    maxage: feed.ageMaxSeconds,
    ttl: feed.ttlSeconds,
    position: formatStreamId(position),
    floor: formatStreamId(floor),
    length: feed.length,
    bytes: feed.bytes,
  };
  reply.map(Object.keys(facts).length + 2);
  writeFacts(reply, facts);
  reply.bulk('streams');
  writeFields(feed.streams, reply);
  reply.bulk('groups');
  reply.array(feed.groups.length);
  for (const { isTrimmed, ...group } of feed.groups) {
    reply.map(Object.keys(group).length + 1);
    writeFacts(reply, { ...group, trimmed: Number(isTrimmed) });
  }
}
