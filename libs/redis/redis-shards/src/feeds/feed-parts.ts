import { CommandError, decodePage, noSuchFeed, pageArguments } from '@kiwi/commands';
import type { FeedPage, PageRequest } from '@kiwi/commands';
import { compareStreamIds, streamIdMax, streamIdMin } from '@kiwi/datatypes';
import type { StreamId } from '@kiwi/datatypes';
import { joinFeedSummaries } from '@kiwi/keyspace';
import type { FeedSummary } from '@kiwi/keyspace';
import { allShards } from '@kiwi/sharding';
import { guestRequest } from '../guest/guest-protocol.ts';
import type { SpanningCall } from '../spanning-call.ts';

const nothing = {
  after: streamIdMax,
  upTo: streamIdMax,
  count: 0,
  isReverse: false,
  clockMin: streamIdMin,
  wantsSummary: false,
};

export function highestOf(ids: readonly StreamId[]): StreamId {
  return ids.reduce((a, b) => (compareStreamIds(a, b) < 0 ? b : a), streamIdMin);
}

/** The parts of one feed, as a client's call sees them. A shard's error is thrown. */
export class FeedParts {
  readonly name: string;
  readonly shards: readonly number[];
  readonly #call: SpanningCall;

  constructor(call: SpanningCall, name: string) {
    this.#call = call;
    this.name = name;
    this.shards = allShards(call.router.network.count);
  }

  async page(shard: number, wanted: Partial<PageRequest>): Promise<FeedPage> {
    const { router, args } = this.#call;
    const request = JSON.stringify(pageArguments({ ...nothing, name: this.name, ...wanted }));
    const reply = await router.channels.ask(shard, 'read', [
      guestRequest.feedPage,
      request,
      ...args,
    ]);
    if (reply[0] === '$') return decodePage(reply.slice(reply.indexOf('\n') + 1));
    // An earlier release does not know the request.
    if (reply.startsWith('-ERR unknown command')) throw noSuchFeed(this.name);
    if (!reply.startsWith('-INDETERMINATE')) throw new CommandError(reply.slice(1, -2));
    throw new CommandError(`CLUSTERDOWN Shard ${shard} did not answer; nothing was read`);
  }

  pages(wanted: Partial<PageRequest>): Promise<FeedPage[]> {
    return Promise.all(this.shards.map((shard) => this.page(shard, wanted)));
  }

  /** Raises the clock of every shard to the highest one, which thereby holds for the whole feed. */
  async present(): Promise<{ position: StreamId; floor: StreamId }> {
    const pages = await this.pages({});
    const position = highestOf(pages.map((page) => page.position));
    const behind = this.shards.filter(
      (shard) => compareStreamIds((pages[shard] as FeedPage).position, position) < 0,
    );
    await Promise.all(behind.map((shard) => this.page(shard, { clockMin: position })));
    return { position, floor: highestOf(pages.map(({ floor }) => floor)) };
  }

  async summary(): Promise<FeedSummary> {
    const pages = await this.pages({ wantsSummary: true });
    return pages.map(({ summary }) => summary as FeedSummary).reduce(joinFeedSummaries);
  }
}
