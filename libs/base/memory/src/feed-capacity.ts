import type { Ledger } from './ledger.ts';
import type { MemoryCapacity } from './limits.ts';
import type { MemberReports } from './member-reports.ts';
import type { MemoryHost } from './memory-host.ts';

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
/** A member tells within this time that it has room again. */
const reportMs = 500;

/**
 * Makes feeds give way to keys. The leader logs how much room they have, and apply keeps them
 * within it. So neither a burst of writes nor a replay of the log can outrun the trimming.
 */
export class FeedCapacity {
  /** The memory that the feeds are about to free, as the last `check` has found. */
  surplusBytes = 0;
  readonly #host: MemoryHost;
  readonly #ledger: Ledger;
  readonly #members: MemberReports;
  #roomWhileFull = Infinity;
  #logged = { bytes: 0, atMs: -Infinity };
  #raisedMs = -Infinity;
  #madeUpMs = -Infinity;

  constructor(host: MemoryHost, ledger: Ledger, members: MemberReports) {
    this.#host = host;
    this.#ledger = ledger;
    this.#members = members;
  }

  /** On the leader: logs a new room if the feeds have too much, or much less than they could. */
  check(): void {
    const isFull = this.#ledger.isRefusing();
    this.surplusBytes = 0;
    if (!isFull) this.#roomWhileFull = Infinity;
    if (!this.#host.canTrimFeeds()) return;
    const { now } = this.#host;
    const { feeds } = this.#host.data;
    const { bytes, roomBytes } = feeds;
    if (isFull) {
      this.#roomWhileFull = Math.min(this.#roomWhileFull, (bytes + growthWhileFull) / margin);
    }
    const available = Math.min(this.#available(), this.#roomWhileFull);
    if (bytes > available) this.surplusBytes = this.#ledger.feedBytes * (1 - available / bytes);
    if (this.#logged.bytes !== roomBytes && now() - this.#logged.atMs < inFlightMs) return;
    const wanted = feeds.list.reduce((sum, { definition }) => sum + definition.bytesMax, 0);
    if (Math.min(Math.max(wanted, bytes), roomBytes) <= available) {
      const isTight = roomBytes < Math.min(wanted, Math.floor(available * margin ** 2));
      if (!isTight || now() - this.#raisedMs < raiseEveryMs) return;
      this.#raisedMs = now();
    }
    // The entry holds a float32.
    this.#logged = { bytes: Math.fround(Math.floor(available * margin)), atMs: now() };
    this.#host.setFeedCapacity(this.#logged.bytes);
  }

  /** Whether trimming makes up for this excess, or has just done so. */
  makesUpFor(excess: number): boolean {
    if (excess > this.surplusBytes) return false;
    if (this.surplusBytes > 0) this.#madeUpMs = this.#host.now();
    return this.#host.now() - this.#madeUpMs < reportMs;
  }

  /** The room for records under the tightest limit. */
  #available(): number {
    const { heapBytes, memoryBytes, contentBytes, disk } = this.#host.data;
    const { dataCapacity, feedBytes } = this.#ledger;
    const isFollowing = this.#host.isFollowing();
    const evicts = !isFollowing && this.#ledger.evicts;
    const under = (limit: number, used: number) =>
      Math.max(0, (limit - used + feedBytes) * shareOfFree, evicts ? limit * shareOfCache : 0);
    // Records on disk take memory only on the members that have no budget.
    const [heap, total] = disk === null ? [heapBytes, memoryBytes] : [feedBytes, contentBytes];
    const within = (capacity: MemoryCapacity) =>
      Math.min(under(capacity.heapBytes, heap), under(capacity.totalBytes, total));
    let room = disk === null ? within(dataCapacity) : Infinity;
    for (const capacity of this.#members.capacities) room = Math.min(room, within(capacity));
    const limit = this.#ledger.dataBytesMax('maxmemory');
    if (isFollowing || limit === Infinity) return room;
    return Math.min(room, under(Math.min(limit, Number.MAX_SAFE_INTEGER), contentBytes));
  }
}
