import { warning } from '@kiwi/admin-api/health';
import type { Finding } from '@kiwi/admin-api/health';
import { outliers } from '@kiwi/sharding';
import { fromTo, isHalfDone, isUneven, wayOn } from './change-text.ts';
import { amounts } from './large-slots.ts';
import type { LargeSlot, SlotReport } from './large-slots.ts';
import type { ClusterSummary } from './shard-summary.ts';

/** A shard has at least 64 slots, so this is over six times the share of one. */
const largeSlotShare = 0.1;

export function stoppedFinding({ resharding }: ClusterSummary): Finding | null {
  if (!resharding?.change || !isHalfDone(resharding)) return null;
  const what = `Resharding ${fromTo(resharding.change)} was stopped halfway.`;
  return warning(
    'resharding_stopped',
    what,
    'The shards have unequal numbers of slots.',
    wayOn(resharding.change),
  );
}

export function hotShardsOf({ shards }: ClusterSummary, { largest }: SlotReport) {
  const busy = largest
    .filter(({ figure, value }) => figure === 'cpu-usec' && value > 0)
    .sort((a, b) => b.value - a.value);
  return shards
    .filter(({ is_hot }) => is_hot)
    .map(({ shard, commands_per_second: load }) => ({
      shard,
      load,
      slot: busy.find((one) => one.shard === shard)?.slot,
    }));
}

/** The shards and slots that have far more than their share. */
export function sizeFindings({ resharding }: ClusterSummary, slots: SlotReport): Finding[] {
  if (resharding === null || isUneven(resharding)) return [];
  // An operator has put the pinned databases into shard 0 on purpose.
  const shards = resharding.shards.filter(({ shard }) => shard > 0 || !slots.hasPinned);
  return shards.flatMap((share, i) => {
    const ofSlots = amounts.flatMap(({ figure, field, min, text }) => {
      const large = slots.largest.find((one) => one.shard === share.shard && one.figure === figure);
      const floor = Math.max(min, largeSlotShare * (share[field] ?? Infinity));
      return large !== undefined && large.value >= floor
        ? slotFinding(large, text(large.value))
        : [];
    });
    const ofShard = amounts.flatMap(({ field, min, text }) => {
      const isLarge = outliers(
        shards.map((one) => one[field]),
        min,
      ).includes(i);
      return isLarge ? shardFinding(share.shard, text(share[field] ?? 0)) : [];
    });
    // A large slot explains a large shard, and many keys explain many bytes.
    return [...ofSlots, ...ofShard].slice(0, 1);
  });
}

function slotFinding({ shard, slot }: LargeSlot, amount: string): Finding {
  return warning(
    'large_slot',
    `Slot ${slot} in shard ${shard} has ${amount}, far more than its share.`,
    'Adding shards cannot split a slot, and writes to it pause during slot migration.',
    `"CLUSTER GETKEYSINSLOT ${slot} 10" shows its keys. Split their hash tag, or the large key.`,
  );
}

function shardFinding(shard: number, amount: string): Finding {
  return warning(
    'large_shard',
    `Shard ${shard} has ${amount}, far more than the others.`,
    'It will fill up before they do.',
    '"CLUSTER SLOT-STATS ORDERBY MEMORY-BYTES" shows its largest slots. Split their hash tags or keys.',
  );
}
