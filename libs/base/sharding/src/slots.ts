/** As in Redis Cluster. */
export const slotCount = 16384;

export const shardsMax = 256;

/** One of `count` shards. The first has the index 0. */
export interface Shard {
  readonly index: number;
  readonly count: number;
}

/** Both ends are included. */
export interface SlotRange {
  readonly first: number;
  readonly last: number;
}

/** The slots of a shard when its cluster is founded. */
export function slotsOf({ index, count }: Shard): SlotRange {
  const firstOf = (shard: number) => Math.floor((shard * slotCount) / count);
  return { first: firstOf(index), last: firstOf(index + 1) - 1 };
}

/** The index of the shard that owns a slot when its cluster is founded. */
export function shardOfSlot(slot: number, count: number): number {
  return Math.floor(((slot + 1) * count - 1) / slotCount);
}

/** The indexes of `count` shards. */
export function allShards(count: number): number[] {
  return Array.from({ length: count }, (_, index) => index);
}
