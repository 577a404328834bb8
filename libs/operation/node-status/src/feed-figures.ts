import type { Clock } from '@kiwi/kernel';
import { isUnreadable, summarizeFeed } from '@kiwi/keyspace';
import type { Feed, Keyspace } from '@kiwi/keyspace';
import type { FeedSample } from '@kiwi/observability';
import { labelOf } from './name-label.ts';

/** Clients can create any number of groups, and each would be a series. */
const groupsMax = 10;
/** Counting a group's lag may read the whole feed, so it gets this share of the time at most. */
const timeShare = 0.02;

export interface FeedSource {
  readonly feeds: Keyspace['feeds'];
  /** Whether an entry has paused, so that the data are not to be touched. */
  isPaused(): boolean;
}

/** The figures of this node's feeds. While it cannot count, the last ones stand. */
export class FeedFigures {
  readonly #source: FeedSource;
  readonly #clock: Pick<Clock, 'now'>;
  #samples: readonly FeedSample[] = [];
  #nextMs = -Infinity;

  constructor(source: FeedSource, clock: Pick<Clock, 'now'>) {
    this.#source = source;
    this.#clock = clock;
  }

  sample(): readonly FeedSample[] {
    const startMs = this.#clock.now();
    if (startMs < this.#nextMs || this.#source.isPaused()) return this.#samples;
    try {
      this.#samples = this.#source.feeds.list.map(sampleOf);
    } catch (error) {
      // The other metrics must still tell of the damage.
      if (!isUnreadable(error)) throw error;
    }
    this.#nextMs = startMs + (this.#clock.now() - startMs) / timeShare;
    return this.#samples;
  }
}

function sampleOf(feed: Feed): FeedSample {
  const { name, length: records, bytes, groups } = summarizeFeed(feed);
  const furthestBehind = groups
    .toSorted((a, b) => Number(b.isTrimmed) - Number(a.isTrimmed) || b.lag - a.lag)
    .slice(0, groupsMax)
    .map((group) => ({ name: labelOf(group.name), lag: group.lag, isTrimmed: group.isTrimmed }));
  return { name, records, bytes, groupCount: groups.length, groups: furthestBehind };
}
