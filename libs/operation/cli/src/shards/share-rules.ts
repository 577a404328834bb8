import type { Finding } from '@kiwi/admin-api/health';
import { outliers } from '@kiwi/sharding';
import { fromTo, isHalfDone, isRunning, isUneven, wayOn } from './change-text.ts';
import { amounts } from './large-slots.ts';
import type { LargeSlot, SlotReport } from './large-slots.ts';
import type { ClusterSummary } from './shard-summary.ts';

/** A shard has at least 64 slots, so this is over six times the share of one. */
const largeSlotShare = 0.1;

const warning = (code: string, what: string, why: string, advice: string): Finding => ({
  ...{ code, severity: 'warning' },
  ...{ what, why, advice },
});

/** A change of shards that advances is no problem. */
export function changeFindings({ resharding }: ClusterSummary): Finding[] {
  const change = resharding?.change ?? null;
  if (resharding === null || change === null) return [];
  const title = `Resharding ${fromTo(change)}`;
  if (isHalfDone(resharding)) {
    const why = 'The shards have unequal numbers of slots.';
    return [warning('resharding_stopped', `${title} was stopped halfway.`, why, wayOn(change))];
  }
  if (!isRunning(change) || change.waiting === null) return [];
  return [
    warning(
      'resharding_stuck',
      `${title} is waiting: ${change.waiting.replace(/\.?$/, '.')}`,
      'It cannot finish until that is resolved.',
      'Fix the cause, and it resumes automatically. To cancel it, run "kiwi reshard --stop".',
    ),
  ];
}

/** The shards and slots that have far more than their share. */
export function shareFindings(summary: ClusterSummary, slots: SlotReport): Finding[] {
  return [...hotFindings(summary, slots), ...sizeFindings(summary, slots)];
}

function hotFindings({ shards }: ClusterSummary, { largest }: SlotReport): Finding[] {
  return shards
    .filter(({ is_hot }) => is_hot)
    .map(({ shard, commands_per_second }) => {
      const [busiest] = largest
        .filter((one) => one.shard === shard && one.figure === 'cpu-usec' && one.value > 0)
        .sort((a, b) => b.value - a.value);
      const slot = busiest === undefined ? '' : ` Slot ${busiest.slot} has been its busiest.`;
      return warning(
        'hot_shard',
        `Shard ${shard} runs ${commands_per_second} commands per second, far more than the others.${slot}`,
        'It will be the first bottleneck, and adding shards cannot split a single slot.',
        '"CLUSTER SLOT-STATS ORDERBY CPU-USEC" shows the busy slots, and MONITOR their keys. Split such a key or hash tag.',
      );
    });
}

function sizeFindings({ resharding }: ClusterSummary, slots: SlotReport): Finding[] {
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
