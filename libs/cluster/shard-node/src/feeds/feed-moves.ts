import { describeProcesses } from '@kiwi/rpc';
import { allShards } from '@kiwi/sharding';
import type { SlotTable } from '@kiwi/sharding';
import type { FeedOutlines } from '@kiwi/state-machine';
import type { ShardPeers } from '../shard-peers.ts';
import { attachListeners, keepFloors, raiseFeedClock, readFeeds, seedFeeds } from './feed-calls.ts';

/** A process that misses this many calls has failed, and may lose messages as after any fault. */
const announcementsMax = 2;

/**
 * Takes feeds and listeners through a change of the shards in use; see `shared-feeds.ts` of the
 * state machine. Use it in the leader of shard 0. Each step rejects with its reason when it cannot
 * be taken now, and can be repeated, also by a later leader.
 */
export class FeedMoves {
  readonly #peers: ShardPeers;
  readonly #known: { readonly table: SlotTable };

  constructor(peers: ShardPeers, known: { readonly table: SlotTable }) {
    this.#peers = peers;
    this.#known = known;
  }

  /** Gives a shard without slots its parts of the feeds, before readers ask for them. */
  async seed(shard: number): Promise<void> {
    const { epoch } = await this.#peers.callLeader(shard, readFeeds, null);
    const outlines = await this.#read(0);
    await this.#peers.callLeader(shard, seedFeeds, { epoch, outlines });
  }

  /**
   * Call it once shard 0 counts the new parts, and before those get keys. A reader that has not
   * asked them has got no record above the present position of shard 0.
   */
  async raiseClocks(shards: readonly number[]): Promise<void> {
    const { position } = await this.#read(0);
    const others = shards.filter((shard) => shard > 0);
    await Promise.all(others.map((one) => this.#peers.callLeader(one, raiseFeedClock, position)));
  }

  /** Call it when these shards have no slots left, and before shard 0 ceases to count them. */
  async leaveFloors(retiring: readonly number[]): Promise<void> {
    for (const shard of retiring) {
      const outlines = await this.#read(shard);
      if (outlines.feeds.length > 0) await this.#peers.callLeader(0, keepFloors, outlines);
    }
  }

  /** Resolves when the listeners of all reachable processes hear every shard in use. */
  async announce(): Promise<void> {
    const ownership = this.#known.table.first;
    let left = this.#peers.all;
    for (let attempt = 0; attempt < announcementsMax; attempt++) {
      const { answers, missing } = await this.#peers.gather(attachListeners, ownership, left);
      const late = answers.find(({ response }) => response !== null);
      if (late) throw new Error(`${describeProcesses([late.process])}: ${late.response}`);
      left = missing.map(({ process }) => process);
    }
  }

  /** The feeds whose groups work on keys that change with the number of shards. */
  async feedsWithGroups(): Promise<string[]> {
    const { count } = this.#known.table;
    const shards = await Promise.all(allShards(count).map((shard) => this.#read(shard)));
    const names = shards
      .flatMap(({ feeds }) => feeds)
      .filter(({ finishedGroups, otherGroups }) => finishedGroups.length + otherGroups.length > 0)
      .map(({ definition }) => definition.name);
    return [...new Set(names)].sort();
  }

  /** The feeds of pinned databases stay whole, so they are left out. */
  async #read(shard: number): Promise<FeedOutlines> {
    const { outlines } = await this.#peers.callLeader(shard, readFeeds, null);
    const { pinned } = this.#known.table;
    const feeds = outlines.feeds.filter(({ definition }) => !pinned.includes(definition.db));
    return { ...outlines, feeds };
  }
}
