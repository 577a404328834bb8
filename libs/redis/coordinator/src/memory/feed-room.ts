import { revision } from '@kiwi/keyspace';
import type { KeyspaceView } from '@kiwi/state-machine';
import type { NodeId } from '@kiwi/raft-core';
import { emptyBytes } from './memory-limits.ts';
import type { MemoryCapacity, MemoryLimits } from './memory-limits.ts';

export interface FeedRoomHost {
  readonly keyspace: KeyspaceView;
  /** Returns the time in monotonic ms. */
  readonly now: () => number;
  /** Sets `Feeds.roomBytes` through a log entry. The entry may be lost. */
  setFeedRoom(bytes: number): void;
}

/** A step may add as much as the feeds have before they are trimmed, and that must fit too. */
const shareOfFree = 1 / 2;
/** A cache is always full, and its readers still need to hear of changes and evictions. */
const shareOfCache = 1 / 32;
/** The logged room is this share of the available one, so that small changes need no entry. */
const margin = 7 / 8;
const raiseEveryMs = 1000;
/** A room that has not been applied within this time is logged again. */
const inFlightMs = 500;
/** While the cluster refuses writes, as for a full disk, its feeds grow by this much at most. */
const growthWhileFull = 1 << 20;
/** A member names its capacity only while it is full, and may get more memory later. */
const capacityValidMs = 60_000;
/** A member tells within this time that it has room again. */
const reportMs = 500;

/**
 * Makes feeds give way to keys. The leader logs how much room they have, and apply keeps them
 * within it. So neither a burst of writes nor a replay of the log can outrun the trimming.
 */
export class FeedRoom {
  /** The memory that the feeds are about to free, as the last `check` has found. */
  surplusBytes = 0;
  readonly #host: FeedRoomHost;
  readonly #limits: MemoryLimits;
  readonly #members = new Map<NodeId, MemoryCapacity & { readonly untilMs: number }>();
  #roomWhileFull = Infinity;
  #logged = { bytes: 0, atMs: -Infinity };
  #raisedMs = -Infinity;
  #madeUpMs = -Infinity;

  constructor(host: FeedRoomHost, limits: MemoryLimits) {
    this.#host = host;
    this.#limits = limits;
  }

  memberIsFull(member: NodeId, capacity: MemoryCapacity): void {
    this.#members.set(member, { ...capacity, untilMs: this.#host.now() + capacityValidMs });
  }

  /** On the leader: logs a new room if the feeds have too much, or much less than they could. */
  check(isFull: boolean, isFollowing: boolean): void {
    const { keyspace, now } = this.#host;
    const { feeds } = keyspace;
    this.surplusBytes = 0;
    if (!isFull) this.#roomWhileFull = Infinity;
    if (feeds.list.length === 0 || keyspace.revision < revision.fifth) return;
    const { bytes, roomBytes } = feeds;
    if (isFull) {
      this.#roomWhileFull = Math.min(this.#roomWhileFull, (bytes + growthWhileFull) / margin);
    }
    const available = Math.min(this.#available(isFollowing), this.#roomWhileFull);
    if (bytes > available) this.surplusBytes = this.#limits.feedBytes * (1 - available / bytes);
    if (this.#logged.bytes !== roomBytes && now() - this.#logged.atMs < inFlightMs) return;
    const wanted = feeds.list.reduce((sum, { definition }) => sum + definition.bytesMax, 0);
    if (Math.min(Math.max(wanted, bytes), roomBytes) <= available) {
      const isTight = roomBytes < Math.min(wanted, Math.floor(available * margin ** 2));
      if (!isTight || now() - this.#raisedMs < raiseEveryMs) return;
      this.#raisedMs = now();
    }
    // The entry holds a float32.
    this.#logged = { bytes: Math.fround(Math.floor(available * margin)), atMs: now() };
    this.#host.setFeedRoom(this.#logged.bytes);
  }

  /** Whether trimming makes up for this excess, or has just done so. */
  makesUpFor(excess: number): boolean {
    if (excess > this.surplusBytes) return false;
    if (this.surplusBytes > 0) this.#madeUpMs = this.#host.now();
    return this.#host.now() - this.#madeUpMs < reportMs;
  }

  /** The room for records under the tightest limit. */
  #available(isFollowing: boolean): number {
    const { heapBytes, memoryBytes, contentBytes, disk } = this.#host.keyspace;
    const { settings, keyspaceCapacity, feedBytes } = this.#limits;
    const evicts = !isFollowing && settings.maxmemoryPolicy !== 'noeviction';
    const under = (limit: number, used: number) =>
      Math.max(0, (limit - used + feedBytes) * shareOfFree, evicts ? limit * shareOfCache : 0);
    // Records on disk take memory only on the members that have no budget.
    const [heap, total] = disk === null ? [heapBytes, memoryBytes] : [feedBytes, contentBytes];
    const within = (capacity: MemoryCapacity) =>
      Math.min(under(capacity.heapBytes, heap), under(capacity.totalBytes, total));
    let room = disk === null ? within(keyspaceCapacity) : Infinity;
    for (const [member, capacity] of this.#members) {
      if (capacity.untilMs < this.#host.now()) this.#members.delete(member);
      else room = Math.min(room, within(capacity));
    }
    if (isFollowing || settings.maxmemoryBytes === 0) return room;
    const limit = Math.min(settings.maxmemoryBytes, Number.MAX_SAFE_INTEGER) - emptyBytes;
    return Math.min(room, under(limit, contentBytes));
  }
}
