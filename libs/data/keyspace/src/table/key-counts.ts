import { slotCount } from '../key-slot.ts';
import type { SlotFilter } from '../key-slot.ts';

/**
 * log2 of the slots per group. Keys are also counted per group, so that iteration skips empty parts
 * of a sparse database.
 */
const groupShift = 7;
const groupCount = slotCount >> groupShift;

/** Shared by all tables without keys. Never written to. */
const noKeys = new Uint32Array(slotCount);

/** A key by its slot and its number there. */
export interface KeyNumber {
  readonly slot: number;
  readonly number: number;
}

/** How many keys a table has, including expired ones that are not deleted yet. */
export class KeyCounts {
  keys = 0;
  /** The keys that have a deadline. */
  expiring = 0;
  private slots = noKeys;
  private readonly groups = new Float64Array(groupCount);

  /** Counts keys with this deadline that came, or went if `change` is negative. */
  add(slot: number, change: number, deadlineMs: number): void {
    if (this.slots === noKeys) this.slots = noKeys.slice();
    this.keys += change;
    if (deadlineMs !== Infinity) this.expiring += change;
    this.slots[slot] = (this.slots[slot] as number) + change;
    this.groups[slot >> groupShift] = (this.groups[slot >> groupShift] as number) + change;
  }

  inSlot(slot: number): number {
    return this.slots[slot] ?? 0;
  }

  /** The first slot from this one on that holds keys, or 16384. */
  nextFilledSlot(from: number): number {
    let slot = from;
    while (slot < slotCount) {
      if (this.groups[slot >> groupShift] === 0) slot = ((slot >> groupShift) + 1) << groupShift;
      else if (this.inSlot(slot) > 0) return slot;
      else slot++;
    }
    return slotCount;
  }

  /** Works like {@link nextFilledSlot}, among the slots that a filter shows. */
  nextShownSlot(from: number, isShown: SlotFilter | null): number {
    let slot = this.nextFilledSlot(from);
    while (slot < slotCount && isShown?.(slot) === false) slot = this.nextFilledSlot(slot + 1);
    return slot;
  }

  /** The number of keys in the slots that a filter shows. */
  shownKeys(isShown: SlotFilter | null): number {
    if (isShown === null) return this.keys;
    let keys = 0;
    for (let slot = this.nextShownSlot(0, isShown); slot < slotCount;) {
      keys += this.inSlot(slot);
      slot = this.nextShownSlot(slot + 1, isShown);
    }
    return keys;
  }

  /** Finds the key at a position below {@link shownKeys}, in the order of slots. */
  locate(position: number, isShown: SlotFilter | null = null): KeyNumber {
    let number = position;
    if (isShown !== null) {
      let slot = this.nextShownSlot(0, isShown);
      while (slot < slotCount && number >= this.inSlot(slot)) {
        number -= this.inSlot(slot);
        slot = this.nextShownSlot(slot + 1, isShown);
      }
      return { slot, number };
    }
    let group = 0;
    while (group < groupCount && number >= (this.groups[group] as number)) {
      number -= this.groups[group++] as number;
    }
    let slot = group << groupShift;
    while (slot < slotCount && number >= this.inSlot(slot)) number -= this.inSlot(slot++);
    return { slot, number };
  }
}
