import type { ReshardChange, ReshardProgress } from '@kiwi/sharding';

const slots = 16_384;

/**
 * The progress of a change from 1 to 2 shards, of which a quarter is done.
 * @param counts the slots of each shard. Each slot has one key of 128 bytes.
 */
export function madeUpProgress(
  change: Partial<ReshardChange> | null,
  counts: readonly number[] = [slots / 2, slots / 2],
): ReshardProgress {
  const amountOf = (count: number) => ({ slots: count, keys: count, bytes: 128 * count });
  let next = 0;
  return {
    change: change && {
      id: 1,
      phase: 'moving',
      from: 1,
      to: 2,
      allow_pause: false,
      started_ms: 0,
      elapsed_ms: 4_000,
      moved: amountOf(2048),
      left: amountOf(6144),
      per_second: null,
      left_ms: 12_000,
      waiting: null,
      heavy_slots: [],
      ...change,
    },
    shards: counts.map((count, shard) => ({
      shard,
      ranges: count === 0 ? [] : [{ first: next, last: (next += count) - 1 }],
      ...amountOf(count),
    })),
  };
}
