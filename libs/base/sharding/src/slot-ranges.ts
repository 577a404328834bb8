import { slotCount } from './slots.ts';
import type { SlotRange } from './slots.ts';

/** A set of slots. Its ranges ascend, and no two of them touch, so equal sets have equal texts. */
export type SlotRanges = readonly SlotRange[];

export const allSlots: SlotRanges = [{ first: 0, last: slotCount - 1 }];

export function isInRange({ first, last }: SlotRange, slot: number): boolean {
  return slot >= first && slot <= last;
}

export function hasSlot(ranges: SlotRanges, slot: number): boolean {
  return ranges.some((range) => isInRange(range, slot));
}

export function slotCountOf(ranges: SlotRanges): number {
  return ranges.reduce((sum, { first, last }) => sum + last - first + 1, 0);
}

/** The ranges may come in any order, and may overlap. */
export function unionOf(...sets: readonly SlotRanges[]): SlotRanges {
  const union: SlotRange[] = [];
  for (const { first, last } of sets.flat().sort((a, b) => a.first - b.first)) {
    const previous = union.at(-1);
    if (previous === undefined || first > previous.last + 1) union.push({ first, last });
    else union[union.length - 1] = { first: previous.first, last: Math.max(previous.last, last) };
  }
  return union;
}

export function intersectionOf(one: SlotRanges, other: SlotRanges): SlotRanges {
  const overlapsOf = ({ first, last }: SlotRange) =>
    other.map((range) => ({
      first: Math.max(first, range.first),
      last: Math.min(last, range.last),
    }));
  return one.flatMap(overlapsOf).filter(({ first, last }) => first <= last);
}

/** The slots of `one` that `other` lacks. */
export function differenceOf(one: SlotRanges, other: SlotRanges): SlotRanges {
  const gaps = [...other, { first: slotCount }].map(({ first }, i) => ({
    first: (other[i - 1]?.last ?? -1) + 1,
    last: first - 1,
  }));
  return intersectionOf(one, gaps);
}

/** Such as `0-99,4096`. It is empty without slots. */
export function slotsText(ranges: SlotRanges): string {
  return ranges.map(({ first, last }) => (first === last ? first : `${first}-${last}`)).join();
}

/** The reverse of {@link slotsText}. Returns null for any other text. */
export function parseSlots(text: string): SlotRanges | null {
  const ranges = (text === '' ? [] : text.split(',')).map((range) => {
    const [first = NaN, last = first] = range.split('-').map(Number);
    return { first, last };
  });
  return areSlotRanges(ranges) && slotsText(ranges) === text ? ranges : null;
}

/** Checks what a peer has sent, or a file holds. */
export function areSlotRanges(value: unknown): value is SlotRanges {
  if (!Array.isArray(value)) return false;
  let next = 0;
  return value.every((range: Partial<SlotRange> | null) => {
    const { first = NaN, last = NaN } = range ?? {};
    const isInOrder = first >= next && first <= last && last < slotCount;
    next = last + 2;
    return isInOrder && Number.isInteger(first) && Number.isInteger(last);
  });
}
