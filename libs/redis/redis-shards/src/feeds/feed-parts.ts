import { CommandError, decodePage, pageArguments } from '@kiwi/commands';
import type { FeedPage, PageRequest } from '@kiwi/commands';
import { compareStreamIds, streamIdMax, streamIdMin } from '@kiwi/datatypes';
import type { StreamId } from '@kiwi/datatypes';
import { joinFeedSummaries } from '@kiwi/keyspace';
import type { FeedSummary } from '@kiwi/keyspace';
import { allShards } from '@kiwi/sharding';
import { proxyRequest } from '../proxy/proxy-protocol.ts';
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

/** A resharding has its steps seconds apart, so a call never needs as many attempts. */
const attemptsMax = 4;

/**
 * The parts of one feed, as a client's call sees them. A shard's error is thrown.
 *
 * The table of this process may be old, so every page of shard 0 says how many parts there are. A
 * shard that comes later begins above the position of that page, and one that has gone has left its
 * last id in the floor of that page.
 */
export class FeedParts {
  readonly name: string;
  shards: readonly number[];
  readonly #call: SpanningCall;

  constructor(call: SpanningCall, name: string) {
    this.#call = call;
    this.name = name;
    this.shards = allShards(call.router.network.count);
  }

  /** Runs `read`, which asks for pages, and begins it again if the parts have changed. */
  async inAllParts<Result>(read: () => Promise<Result>): Promise<Result> {
    const { network } = this.#call.router;
    for (let attempt = 1; ; attempt++) {
      const { shards } = this;
      const { count } = network;
      try {
        return await read();
      } catch (error) {
        // The shard that has failed may be retired.
        if (network.count !== count) this.shards = allShards(network.count);
        if (this.shards === shards || attempt === attemptsMax) throw error;
        // A channel gives up early on a shard that its table lacks, and late on a retired one.
        if (this.shards.length !== network.count) await network.tableAfter(network.table);
      }
    }
  }

  async page(shard: number, wanted: Partial<PageRequest>): Promise<FeedPage> {
    const { shards } = this;
    const page = await this.#ask(shard, wanted);
    if (shard > 0 || (page.parts ?? shards.length) === shards.length) return page;
    this.shards = allShards(page.parts as number);
    throw new CommandError('CLUSTERDOWN The number of shards is changing; nothing was read');
  }

  /** Shard 0 is heard first, because the errors of shards that are not in use do not count. */
  async pages(wanted: Partial<PageRequest>): Promise<FeedPage[]> {
    const pages = this.shards.map((shard) => this.page(shard, wanted));
    const all = Promise.all(pages);
    all.catch(() => undefined);
    await pages[0];
    return all;
  }

  /** Raises the clock of every shard to the highest one, which thereby holds for the whole feed. */
  present(): Promise<{ position: StreamId; floor: StreamId }> {
    return this.inAllParts(async () => {
      const pages = await this.pages({});
      const position = highestOf(pages.map((page) => page.position));
      const behind = this.shards.filter(
        (shard) => compareStreamIds((pages[shard] as FeedPage).position, position) < 0,
      );
      await Promise.all(behind.map((shard) => this.page(shard, { clockMin: position })));
      return { position, floor: highestOf(pages.map(({ floor }) => floor)) };
    });
  }

  /** One page of every part. */
  firstPages(wanted: Partial<PageRequest>): Promise<FeedPage[]> {
    return this.inAllParts(() => this.pages(wanted));
  }

  async summary(): Promise<FeedSummary> {
    const pages = await this.firstPages({ wantsSummary: true });
    return pages.map(({ summary }) => summary as FeedSummary).reduce(joinFeedSummaries);
  }

  async #ask(shard: number, wanted: Partial<PageRequest>): Promise<FeedPage> {
    const { router, args } = this.#call;
    const request = JSON.stringify(pageArguments({ ...nothing, name: this.name, ...wanted }));
    const reply = await router.channels.ask(shard, 'read', [
      proxyRequest.feedPage,
      request,
      ...args,
    ]);
    if (reply[0] === '$') return decodePage(reply.slice(reply.indexOf('\n') + 1));
    if (!reply.startsWith('-INDETERMINATE')) throw new CommandError(reply.slice(1, -2));
    throw new CommandError(`CLUSTERDOWN Shard ${shard} did not answer; nothing was read`);
  }
}
