import { compareStreamIds, streamIdAfter, streamIdMax } from '@kiwi/datatypes';
import type { ReadonlyConsumerGroup, StreamId } from '@kiwi/datatypes';
import type { Feed, FeedDefinition } from './feed.ts';

interface FeedGroupSummary {
  /** The key that the group reads. */
  readonly stream: string;
  readonly name: string;
  /** The records that it has read and not acknowledged. */
  readonly pending: number;
  /** The kept records that it has not read. */
  readonly lag: number;
  /** Whether records were trimmed before it had read or acknowledged them. */
  readonly isTrimmed: boolean;
}

/** The figures of a feed, or of its part in one shard. */
export interface FeedSummary extends FeedDefinition {
  /** The number of records. */
  readonly length: number;
  readonly bytes: number;
  /** The keys on which groups work, one for each part. */
  readonly streams: readonly string[];
  readonly groups: readonly FeedGroupSummary[];
}

export function summarizeFeed(feed: Feed): FeedSummary {
  const { definition, bytes, key, stream } = feed;
  const groups = stream.groups.map((group) => summarizeGroup(feed, group));
  return { ...definition, length: stream.length, bytes, streams: [key], groups };
}

/** Adds the figures of another part of the same feed. */
export function joinFeedSummaries(one: FeedSummary, other: FeedSummary): FeedSummary {
  return {
    ...one,
    length: one.length + other.length,
    bytes: one.bytes + other.bytes,
    streams: [...one.streams, ...other.streams],
    groups: [...one.groups, ...other.groups],
  };
}

function summarizeGroup(feed: Feed, group: ReadonlyConsumerGroup): FeedGroupSummary {
  const { name, lastId, firstPendingId, pendingCount: pending } = group;
  const lag = Math.max(0, Number(feed.stream.lagOf(group) ?? countAfter(feed, lastId)));
  const isTrimmed =
    compareStreamIds(lastId, feed.floor) < 0 ||
    (firstPendingId !== null && compareStreamIds(firstPendingId, feed.floor) <= 0);
  return { stream: feed.key, name, pending, lag, isTrimmed };
}

function countAfter({ stream }: Feed, id: StreamId): number {
  return stream.entries(streamIdAfter(id) ?? streamIdMax, streamIdMax).countUpTo(Infinity);
}
