import { sumOf } from '@kiwi/kernel';
import {
  allShards,
  allSlots,
  hasSlot,
  intersectionOf,
  plannedTransfers,
  slotCountOf,
  unionOf,
} from '@kiwi/sharding';
import type { HeavySlot, ReshardRequest, SlotRanges, SlotTable } from '@kiwi/sharding';
import { pauseMsOf, weightOf } from '../moving/move-pause.ts';
import { sizeTransfers } from './transfer-sizes.ts';
import type { Surveyor } from './transfer-sizes.ts';

/** `force` accepts the pause of a slot up to this size. */
const forcedBytesMax = 64 * 2 ** 20;
/** The shares count as even while a shard keeps this part of one too much, or these few bytes. */
const surplusMax = 1 / 4;
const harmlessBytes = 64 * 2 ** 20;

type FoundSlot = Omit<HeavySlot, 'pause_ms'> & { readonly keys: number };

interface HeavySurvey {
  /** The largest come first. */
  readonly found: readonly FoundSlot[];
  /** The size of all shards. */
  readonly totalBytes: number;
}

/** Looks for heavy slots among these. It leaves out a shard that does not answer. */
export async function findHeavy(survey: Surveyor, table: SlotTable, slots = allSlots) {
  const owned = allShards(table.count).map((shard) => {
    return { from: shard, to: shard, slots: intersectionOf(slots, table.slotsOf(shard)) };
  });
  const { surveys } = await sizeTransfers(survey, table.count, owned, true);
  const found = surveys.flatMap((answer, shard) =>
    answer instanceof Error
      ? []
      : answer.heavy.map(({ slot, bytes, keys }) => ({ slot, shard, bytes, keys })),
  );
  const totalBytes = sumOf(surveys, (answer) => (answer instanceof Error ? 0 : answer.total.bytes));
  return { found: found.sort((a, b) => weightOf(b) - weightOf(a)), totalBytes, surveys };
}

/**
 * The heavy slots that a change concerns. A shard that stays keeps its largest one, and further
 * ones while the shares stay even. It gives other slots instead, which may be heavy too.
 */
export function planHeavy(
  { found, totalBytes }: HeavySurvey,
  table: SlotTable,
  request: ReshardRequest,
): HeavySlot[] {
  const { shards: to } = request;
  const bytesMax = Math.max(harmlessBytes, (surplusMax * totalBytes) / to);
  const slotsMax = (surplusMax * slotCountOf(allSlots)) / to;
  const kept = allShards(to).map((): FoundSlot[] => []);
  const mayStay = (slot: FoundSlot): boolean => {
    const others = kept[slot.shard];
    if (others === undefined) return false;
    if (others.length === 0 || (request.force === true && !mayPause(slot, request))) return true;
    return others.length < slotsMax && sumOf(others, (one) => one.bytes) + slot.bytes <= bytesMax;
  };
  for (;;) {
    const staying = kept.flat();
    const given = plannedTransfers(table, to, rangesOf(staying)).flatMap(({ slots }) => slots);
    const moving = found.filter(({ slot }) => hasSlot(given, slot));
    for (const slot of moving) if (mayStay(slot)) kept[slot.shard]?.push(slot);
    if (kept.flat().length > staying.length) continue;
    return [
      ...moving.map((one) => withPause(one, true)),
      ...staying.map((one) => withPause(one, false)),
    ];
  }
}

export function withPause({ keys, ...slot }: FoundSlot, moves: boolean): HeavySlot {
  return { ...slot, pause_ms: moves ? pauseMsOf({ ...slot, keys }) : null };
}

/** Whether a request accepts the pause of a slot. */
export function mayPause({ bytes }: Pick<HeavySlot, 'bytes'>, request: ReshardRequest): boolean {
  return request.allow_pause === true || (request.force === true && bytes <= forcedBytesMax);
}

/** The heavy slots for `plannedTransfers`, which lets a shard that stays keep all that it gets. */
export function plannedRangesOf(heavy: readonly HeavySlot[], to: number): SlotRanges {
  return rangesOf(heavy.filter(({ shard, pause_ms }) => pause_ms === null || shard >= to));
}

function rangesOf(slots: readonly Pick<HeavySlot, 'slot'>[]): SlotRanges {
  return unionOf(slots.map(({ slot }) => ({ first: slot, last: slot })));
}
