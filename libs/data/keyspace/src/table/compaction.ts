import { isPackedList } from '@kiwi/datatypes';
import type { Arena } from '../arena/arena.ts';
import type { Latin1Buffer } from '../arena/bytes.ts';
import type { DroppedMemory } from '../arena/slab-memory.ts';
import { emptiestSlab, isWasteful, Sweep } from '../arena/sweep.ts';
import type { SweptItems } from '../arena/sweep.ts';
import { noSlot, tablePartAt, tableSlotAt } from '../entries/entry-hash-table.ts';
import { entryEnd, hasFlag, packedKind, tombstoneFlag } from '../entries/entry.ts';
import { keyHash } from '../entries/key-hash.ts';
import { keySlot } from '../key-slot.ts';
import type { Table } from './table.ts';
import type { WriteLoad } from './write-load.ts';

/**
 * The share of gaps that writes may leave, and that background steps leave. The lower it is, the
 * more entries must move for each byte that comes free.
 */
const busyShare = 0.2;
const idleShare = 0.02;
/**
 * The hash tables of all slots double at about the same time, and so they empty their slabs
 * themselves. A sweep before that would move tables that are about to go.
 */
const busyTablesShare = 0.5;
/** A sweep passes this many bytes for each released one, so it frees them faster than they come. */
const workPerReleasedByte = 2 / busyShare;
/** These take a few milliseconds. */
const stepWorkBytes = 2 * 1024 * 1024;
/** Even light writes open new gaps all the time, so sweeps beside them would never end. */
const lightStepWorkBytes = stepWorkBytes / 32;

/** Closes the gaps in the arenas of a table, so that their memory goes back to the system. */
export class Compaction {
  readonly #table: Table;
  readonly #arenas: readonly (readonly [Arena, Sweep, busyShare: number])[];
  #isIdle = false;

  constructor(table: Table) {
    const { entries, hashTables } = table;
    this.#table = table;
    const move = (): void => {
      // Without a gap, the next push would move a list again, and so cause the next sweep.
      const needsGap = !this.#isIdle && isAtPackedList(table);
      if (needsGap) table.cursor.relocateWithGap();
      else table.cursor.relocate();
    };
    this.#arenas = [
      [entries, new Sweep(entries, sweptEntries(table, move)), busyShare],
      [hashTables, new Sweep(hashTables, sweptHashTables(table)), busyTablesShare],
    ];
  }

  /** Does work in proportion to what was released since the last call, if there are many gaps. */
  keepUp(): void {
    this.#isIdle = false;
    for (const [arena, sweep, share] of this.#arenas) {
      if (arena.releasedBytes === 0) continue;
      if (isWasteful(arena, share)) {
        sweep.run(arena.releasedBytes * workPerReleasedByte, emptiestSlab(share));
      }
      arena.releasedBytes = 0;
    }
  }

  /** Does a small, fixed amount of work. Returns whether more may be left. */
  step(dropped: DroppedMemory, load: WriteLoad): boolean {
    const isBusy = load === 'heavy';
    let hasMore = false;
    // In a full cache, the hand of its clock empties one slab after the other anyway.
    this.#isIdle = !isBusy && this.#table.stored?.isUnloading !== true;
    for (const [arena, sweep, share] of this.#arenas) {
      const choice = emptiestSlab(this.#isIdle ? idleShare : share);
      const isHarmless = load === 'light' && !isWasteful(arena, share);
      if (sweep.run(isHarmless ? lightStepWorkBytes : stepWorkBytes, choice)) hasMore = true;
      else if (!isBusy) arena.trim();
      dropped.add(arena.droppedBytes);
      arena.releasedBytes = arena.droppedBytes = 0;
    }
    return hasMore;
  }
}

function isAtPackedList({ cursor }: Table): boolean {
  return cursor.kind === packedKind && isPackedList(cursor.bytes, cursor.valueStart);
}

/** @param evacuate moves or removes the key at the table's cursor */
export function sweptEntries(
  table: Table,
  evacuate: (slotIndex: number, key: string) => void,
): SweptItems {
  const { entries } = table;
  return {
    lengthAt: (slab, at) => entryEnd(entries.bytes[slab] as Latin1Buffer, at) - at,
    evacuate(slab, at) {
      if (hasFlag(entries.bytes[slab] as Latin1Buffer, at, tombstoneFlag)) return;
      const key = entries.keyAt(slab, at);
      const slotIndex = keySlot(key);
      if (!table.seekInMemory(slotIndex, key, keyHash(key, table.hashSeed))) {
        throw new Error('an entry is missing from its hash table');
      }
      evacuate(slotIndex, key);
    },
  };
}

function sweptHashTables(table: Table): SweptItems {
  const word = (slab: number, at: number, index: number): number =>
    (table.hashTables.words[slab] as Int32Array)[at / 4 + index] as number;
  return {
    lengthAt: (slab, at) => word(slab, at, 0),
    evacuate(slab, at) {
      const slot = word(slab, at, tableSlotAt);
      if (slot !== noSlot) table.slots[slot]?.partAt(word(slab, at, tablePartAt))?.relocate();
    },
  };
}
