import { compareStreamIds } from '@kiwi/datatypes';
import type { ReadonlyConsumerGroup, StreamId } from '@kiwi/datatypes';
import type { Feed, FeedDefinition, FeedId, Keyspace } from '@kiwi/keyspace';

/** What one shard tells another about its part of a feed. It has no records. */
export interface FeedOutline {
  readonly definition: FeedDefinition;
  readonly floor: FeedId;
  /** No record that the part has ever had is above this id. */
  readonly lastId: FeedId;
  /** The groups that have read and acknowledged every record. */
  readonly finishedGroups: readonly string[];
  readonly otherGroups: readonly string[];
}

export interface FeedOutlines {
  /** The position and the mark of the shard's feed clock. */
  readonly position: FeedId;
  readonly mark: number;
  readonly feeds: readonly FeedOutline[];
}

/** The outlines must fit into one frame, so each list of groups ends at this size. */
const namesBytesMax = 4096;

export function outlineFeeds({ feeds: { clock, list } }: Pick<Keyspace, 'feeds'>): FeedOutlines {
  return { position: clock.position, mark: clock.mark, feeds: list.map(outlineFeed) };
}

function outlineFeed(feed: Feed): FeedOutline {
  const { definition, stream } = feed;
  const isFinished = ({ lastId, pendingCount }: ReadonlyConsumerGroup) =>
    pendingCount === 0 &&
    !feed.hasRecordsAfter(lastId) &&
    compareStreamIds(lastId, feed.floor) >= 0;
  return {
    definition,
    floor: feedIdOf(feed.wholeFloor),
    lastId: feedIdOf(stream.lastId),
    finishedGroups: namesOf(stream.groups.filter(isFinished)),
    otherGroups: namesOf(stream.groups.filter((group) => !isFinished(group))),
  };
}

function namesOf(groups: readonly ReadonlyConsumerGroup[]): string[] {
  let bytes = 0;
  return groups
    .map(({ name }) => name)
    .filter((name) => name.length < namesBytesMax)
    .filter((name) => (bytes += JSON.stringify(name).length + 1) <= namesBytesMax);
}

function feedIdOf({ ms, seq }: StreamId): FeedId {
  return { ms: Number(ms), seq: Number(seq) };
}
