import { cursorEnd, partAtCursor, rangeEnd } from '@kiwi/datatypes';
import type { Latin1Buffer } from '../arena/bytes.ts';
import { isOnHeap, kindAt, longKey } from '../entries/entry.ts';
import { slotCount } from '../key-slot.ts';
import { keysByPlace } from './key-order.ts';
import type { SlotPart } from './slot-part.ts';
import type { Slot } from './slot.ts';
import type { Table } from './table.ts';

/** The keys that a sweep looks for. */
export interface WantedKeys {
  /** Only keys with a TTL. */
  readonly isExpiring: boolean;
  /** Only keys that use the JavaScript heap. A listing from disk cannot tell, and ignores it. */
  readonly onHeap: boolean;
}

/** The relative CPU time of what a step does, in memory and on disk. */
const workOf = { part: 1, entry: 2, lookup: 32, seek: 128, record: 16 };
/** One listing from disk has about this many keys. */
const listedKeysMax = 32;

/**
 * Goes round the keys of a table in bounded steps, and so finds those that random samples miss. The
 * table may change between steps. A round meets every wanted key that exists throughout.
 */
export class KeySweep {
  readonly #table: Table;
  /** The keys that were listed and not yet offered. They may have changed since. */
  readonly #listed: string[] = [];
  #slot = 0;
  #place = 0;

  constructor(table: Table) {
    this.#table = table;
  }

  /**
   * Offers keys until `offer` returns false, the work is used up, or a round is complete. Returns
   * the number of slots that it has left behind.
   */
  step(wanted: WantedKeys, workMax: number, offer: (key: string) => boolean): number {
    const { counts, stored } = this.#table;
    let passed = 0;
    for (let work = 0; work < workMax && passed <= slotCount;) {
      const key = this.#listed.pop();
      if (key !== undefined) {
        work += workOf.lookup;
        if (!offer(key)) break;
      } else if (this.#place === cursorEnd || counts.inSlot(this.#slot) === 0) {
        const next = counts.nextFilledSlot(this.#slot + 1);
        passed += next - this.#slot;
        this.#slot = next % slotCount;
        this.#place = 0;
      } else work += stored === null ? this.#listPart(wanted) : this.#listRecords(wanted);
    }
    return passed;
  }

  #listPart({ isExpiring, onHeap }: WantedKeys): number {
    const { slots, entries } = this.#table;
    const slot = slots[this.#slot] as Slot;
    const index = partAtCursor(this.#place, slot.partCount);
    const part = slot.partAt(index) as SlotPart;
    this.#place = rangeEnd(index, slot.partCount);
    if (onHeap && !part.mayUseHeap) return workOf.part;
    part.mayUseHeap = false;
    part.forEachEntry((slab, at) => {
      const bytes = entries.bytes[slab] as Latin1Buffer;
      if (isOnHeap(kindAt(bytes, at)) || bytes[at + 1] === longKey) part.mayUseHeap = true;
      else if (onHeap) return;
      if (isExpiring && entries.deadlineAt(slab, at) === Infinity) return;
      this.#listed.push(entries.keyAt(slab, at));
    });
    return workOf.part + part.size * workOf.entry;
  }

  #listRecords({ isExpiring }: WantedKeys): number {
    const from = this.#place;
    let seen = 0;
    let lastPlace = from;
    // A damaged block throws, and the next step then goes on behind its slot.
    this.#place = cursorEnd;
    for (const { key, place, deadlineMs } of keysByPlace(this.#table, this.#slot, from)) {
      if (++seen >= listedKeysMax && place !== lastPlace) {
        this.#place = place;
        break;
      }
      lastPlace = place;
      if (!isExpiring || deadlineMs !== Infinity) this.#listed.push(key);
    }
    return workOf.seek + seen * workOf.record;
  }
}
