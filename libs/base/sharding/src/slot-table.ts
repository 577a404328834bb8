import { foundingCountOf } from './cluster-map.ts';
import type { ClusterMap } from './cluster-map.ts';
import { foundingOwnership } from './ownership.ts';
import type { Ownership } from './ownership.ts';
import type { PinnedList } from './pinned-databases.ts';
import { allSlots, differenceOf, unionOf } from './slot-ranges.ts';
import type { SlotRanges } from './slot-ranges.ts';
import { allShards, shardsMax, slotCount } from './slots.ts';
import type { SlotRange } from './slots.ts';

/** The entry of a slot is the index of its owner, and perhaps one of these marks. */
const frozenMark = shardsMax;
const unclaimedMark = 2 * shardsMax;

/**
 * Which shard owns each slot, as far as a process knows. It never changes. It is only a hint,
 * because a shard turns back what is not for it.
 */
export class SlotTable {
  /** The number of shards in use: those that have slots, may get some, or are not retired yet. */
  readonly count: number;
  readonly pinned: PinnedList;
  /** Whether shard 0 has all keys, so that calls may use any of them together. */
  readonly hasOneOwner: boolean;
  /** The databases that shard 0 has not pinned but another has, because a change is open. */
  readonly undecided: PinnedList;
  /** Whether every slot has an owner that takes writes. */
  readonly isSettled: boolean;
  /** By index. It has holes for the shards of which nothing is known. */
  private readonly shards: readonly (Ownership | undefined)[];
  private readonly entries: Uint16Array;
  private slotsOfShards: SlotRange[][] | null = null;

  private constructor(shards: readonly (Ownership | undefined)[], former: Uint16Array | null) {
    ({ count: this.count, pinned: this.pinned } = shards[0] as Ownership);
    this.shards = shards;
    this.hasOneOwner = this.count === 1 || this.first.keepsAllSlots === true;
    const entries = former?.slice() ?? new Uint16Array(slotCount);
    const unclaimed = differenceOf(allSlots, unionOf(shards.flatMap((one) => one?.slots ?? [])));
    for (const { first, last } of unclaimed) {
      for (let slot = first; slot <= last; slot++) (entries[slot] as number) |= unclaimedMark;
    }
    const byEpoch = allShards(shards.length).sort((a, b) => this.epochOf(a) - this.epochOf(b));
    for (const index of byEpoch) {
      const { slots = [], frozen = [] } = shards[index] ?? {};
      for (const { first, last } of slots) entries.fill(index, first, last + 1);
      for (const { first, last } of frozen) entries.fill(index + frozenMark, first, last + 1);
    }
    this.entries = entries;
    const used = shards.slice(0, this.count).filter((ownership) => ownership !== undefined);
    this.undecided = [...new Set(used.flatMap(({ pinned }) => pinned))].filter(
      (db) => !this.pinned.includes(db),
    );
    const isAnyFrozen = shards.some((one) => one !== undefined && one.frozen.length > 0);
    this.isSettled = !isAnyFrozen && unclaimed.length === 0;
  }

  /** The table of a cluster that has never moved a slot. */
  static founding(count: number, pinned: PinnedList = []): SlotTable {
    const shards = allShards(count).map((index) => foundingOwnership({ index, count }, pinned));
    return new SlotTable(shards, null);
  }

  /** Returns this very table unless the ownership is news. */
  with(shard: number, ownership: Ownership): SlotTable {
    if (ownership.epoch <= this.epochOf(shard)) return this;
    const shards = [...this.shards];
    shards[shard] = ownership;
    // A retired shard tells nothing any more, and a restarted process knows only its first slots.
    const { count, epoch } = shards[0] as Ownership;
    const present = shards.map((one, index) =>
      one !== undefined && index >= count && one.epoch < epoch
        ? { ...one, slots: [], frozen: [] }
        : one,
    );
    return new SlotTable(present, this.entries);
  }

  /** Returns this very table unless the map has news. */
  withMap({ shards }: ClusterMap): SlotTable {
    return shards.reduce<SlotTable>(
      (table, { ownership }, shard) => (ownership ? table.with(shard, ownership) : table),
      this,
    );
  }

  /** The ownership of shard 0, which tells another process the count and the pinned databases. */
  get first(): Ownership {
    return this.shards[0] as Ownership;
  }

  epochOf(shard: number): number {
    return this.shards[shard]?.epoch ?? 0;
  }

  get highestEpoch(): number {
    return Math.max(...allShards(this.shards.length).map((shard) => this.epochOf(shard)));
  }

  /** The owner of a slot. If no shard claims it, that is the last one that has. */
  ownerOf(slot: number): number {
    return (this.entries[slot] as number) % shardsMax;
  }

  /** Whether the owner of a slot takes such a command. */
  isOpen(slot: number, isWrite: boolean): boolean {
    return (this.entries[slot] as number) < (isWrite ? frozenMark : unclaimedMark);
  }

  /** Whether a shard has said that it owns slots. */
  hasSlots(shard: number): boolean {
    return (this.shards[shard]?.slots.length ?? 0) > 0;
  }

  /** The slots for which {@link ownerOf} names this shard. So every slot is in one such set. */
  slotsOf(shard: number): SlotRanges {
    return (this.slotsOfShards ??= this.listSlots())[shard] ?? [];
  }

  private listSlots(): SlotRange[][] {
    const ranges: SlotRange[][] = [];
    for (let first = 0, last = 0; first < slotCount; first = ++last) {
      const owner = this.ownerOf(first);
      while (last + 1 < slotCount && this.ownerOf(last + 1) === owner) last++;
      (ranges[owner] ??= []).push({ first, last });
    }
    return ranges;
  }
}

/** @param pinned the list with which the cluster was founded */
export function tableOf(map: ClusterMap, pinned: PinnedList = []): SlotTable {
  return SlotTable.founding(foundingCountOf(map), pinned).withMap(map);
}

/**
 * Whether processes route by `cluster.pinned_databases`, so that all must have the same. That ends
 * when shard 0 raises its epoch, and never begins in a cluster that was founded with one shard.
 */
export function isPinnedBySetting(map: ClusterMap): boolean {
  return foundingCountOf(map) > 1 && (map.shards[0]?.ownership?.epoch ?? 0) === 0;
}
