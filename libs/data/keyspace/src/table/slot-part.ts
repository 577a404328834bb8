import type { Part } from '@kiwi/datatypes';
import type { Arena } from '../arena/arena.ts';
import { copyBytes } from '../arena/bytes.ts';
import type { Latin1Buffer } from '../arena/bytes.ts';
import { findHash, highWord, lowWord, offsetMask, slabOf } from '../entries/bucket.ts';
import type { Entries } from '../entries/entries.ts';
import {
  EntryHashTable,
  tableHeaderWords,
  tablePartAt,
  tableSlotAt,
} from '../entries/entry-hash-table.ts';
import {
  anyDeadlineFlag,
  changedFlag,
  hasFlag,
  heapKind,
  inlineKeyMax,
  kindAt,
  rankAt,
  rankFlag,
  writeRank,
} from '../entries/entry.ts';
import type { Slot } from './slot.ts';

/** An entry in one of several arenas. */
export type EntryVisitor = (entries: Entries, slab: number, at: number) => void;

/**
 * The entries of a part that changed since a cut, as they were. The part marks their successors and
 * its new entries with `changedFlag`. So the cut sees these copies and the unmarked entries.
 */
class UndoLog {
  /** Whether it holds all entries of the cut, so that the part's own no longer count. */
  isComplete = false;
  readonly #copies: Entries;
  /** Slab and offset of each copy. */
  readonly #kept: number[] = [];

  constructor(copies: Entries) {
    this.#copies = copies;
  }

  /** Must be called before an entry changes or is removed. */
  keep(entries: Entries, slab: number, at: number): void {
    const bytes = entries.bytes[slab] as Latin1Buffer;
    if (this.isComplete || hasFlag(bytes, at, changedFlag)) return;
    const offset = this.#copies.copyFrom(entries, slab, at);
    this.#kept.push(this.#copies.head.number, offset);
    bytes[at] = (bytes[at] as number) | changedFlag;
  }

  forEach(visit: EntryVisitor): void {
    const kept = this.#kept;
    for (let i = 0; i < kept.length; i += 2) {
      visit(this.#copies, kept[i] as number, kept[i + 1] as number);
    }
  }
}

/**
 * One part of a slot: a hash table of entries. Hashes come from `keyHash` with the table's seed.
 * The methods that concern one entry use the table's cursor.
 */
export class SlotPart extends EntryHashTable implements Part {
  readonly slot: Slot;
  readonly index: number;
  epoch = 0;
  captured: readonly unknown[] | null = null;
  /**
   * The tracker records here the epoch in which this part was merged into another; 0 while it
   * exists.
   */
  retired = 0;
  /** Set while a cut still has to write the old content of this part. */
  undo: UndoLog | null = null;
  /**
   * Whether a key or value may stay on the heap, in a table without records. Only `KeySweep` reads
   * and clears it, so a deletion costs nothing.
   */
  mayUseHeap = false;

  constructor(slot: Slot, index: number) {
    super();
    this.slot = slot;
    this.index = index;
  }

  /** Points the cursor at a key. Returns false if it does not exist. */
  seek(key: string, hash: number): boolean {
    return this.slot.table.cursor.pointAt(this.words, this.find(key, hash));
  }

  /** Adds a key that does not exist, and points the cursor at it. The caller writes the value. */
  add(
    key: string,
    hash: number,
    capacity: number,
    deadlineMs: number,
    firstDeadlineMs: number,
  ): void {
    const { table } = this.slot;
    const { entries, cursor } = table;
    const isRanked = !table.tracker.isCompact;
    const flags =
      (firstDeadlineMs === Infinity ? 0 : anyDeadlineFlag) |
      (isRanked ? rankFlag : 0) |
      (this.undo?.isComplete === false ? changedFlag : 0);
    const at = entries.create(key, flags, capacity);
    const slab = entries.head.number;
    const bucket = this.addBucket(highWord(hash, slab), lowWord(slab, at));
    cursor.pointAt(this.words, bucket);
    if (key.length > inlineKeyMax) this.mayUseHeap = true;
    if (isRanked) writeRank(cursor.bytes, at, table.takeRank());
    if (firstDeadlineMs !== Infinity) cursor.startDeadline(deadlineMs, firstDeadlineMs);
  }

  /**
   * Adds a copy of an entry without flags and references, as a checkpoint has it. Returns false,
   * and does nothing, if its key may exist already.
   */
  addCopy(source: DataView, from: number, length: number, hash: number): boolean {
    if (findHash(this.words, this.base, this.shift, hash) >= 0) return false;
    const { entries } = this;
    const at = entries.allocate(length);
    const slab = entries.head.number;
    copyBytes(source, from, entries.views[slab] as DataView, at, length);
    this.addBucket(highWord(hash, slab), lowWord(slab, at));
    return true;
  }

  /** Removes the entry at the cursor. */
  remove(): void {
    const { entries, cursor } = this.slot.table;
    entries.discard(cursor.slab, cursor.at);
    this.removeBucket(cursor.bucket);
  }

  /**
   * Calls back for every entry as of the start of the undo log, or as it is without one.
   *
   * @param isRanked in the order of ranks instead of an arbitrary one
   */
  forEachAtCut(isRanked: boolean, visit: EntryVisitor): void {
    if (isRanked) return inRankOrder((each) => this.forEachAtCut(false, each), visit);
    const { undo, entries } = this;
    undo?.forEach(visit);
    if (undo?.isComplete === true) return;
    this.forEachEntry((slab, at) => {
      if (!hasFlag(entries.bytes[slab] as Latin1Buffer, at, changedFlag)) visit(entries, slab, at);
    });
  }

  /** Calls back for every entry in the order of writing. Only the first revisions keep it. */
  forEachRanked(visit: EntryVisitor): void {
    inRankOrder((each) => this.forEachEntry((slab, at) => each(this.entries, slab, at)), visit);
  }

  /** Preserves the current content for {@link forEachAtCut} until {@link endUndo}. */
  beginUndo(copies: Entries): void {
    this.undo = new UndoLog(copies);
  }

  endUndo(): void {
    if (this.undo?.isComplete === false) this.clearMarks();
    this.undo = null;
  }

  /** Moves the entries that `isWanted` selects from another part, behind its own in rank. */
  takeFrom(other: SlotPart, isWanted: (key: string) => boolean): void {
    const { entries } = this;
    const { table } = this.slot;
    this.completeUndo();
    other.completeUndo();
    this.mayUseHeap ||= other.mayUseHeap;
    if (!table.tracker.isCompact) {
      other.forEachRanked((_, slab, at) =>
        writeRank(entries.bytes[slab] as Latin1Buffer, at, table.takeRank()),
      );
    }
    for (const [high, low] of other.takeBuckets()) {
      const part = isWanted(entries.keyAt(slabOf(high, low), low & offsetMask)) ? this : other;
      part.addBucket(high, low);
    }
  }

  protected override get tables(): Arena {
    return this.slot.table.hashTables;
  }

  protected override get entries(): Entries {
    return this.slot.table.entries;
  }

  protected override moved(): void {
    if (this.slab >= 0) {
      this.words[this.base - tableHeaderWords + tableSlotAt] = this.slot.index;
      this.words[this.base - tableHeaderWords + tablePartAt] = this.index;
    }
    this.slot.bucketsMoved(this);
  }

  /** Must be called before entries move between parts, because marks belong to one part. */
  private completeUndo(): void {
    const { undo, entries } = this;
    if (undo === null || undo.isComplete) return;
    this.forEachEntry((slab, at) => {
      undo.keep(entries, slab, at);
      // In a part that the cut does not write, a change of the collection would go unnoticed.
      const isHeld = kindAt(entries.bytes[slab] as Latin1Buffer, at) === heapKind;
      const value = isHeld ? entries.valueAt(slab, at) : null;
      if (value !== null && typeof value === 'object') this.slot.table.tracker.freeze(value);
    });
    undo.isComplete = true;
    this.clearMarks();
  }

  private clearMarks(): void {
    const { bytes: slabs } = this.entries;
    this.forEachEntry((slab, at) => {
      const bytes = slabs[slab] as Latin1Buffer;
      if (hasFlag(bytes, at, changedFlag)) bytes[at] = (bytes[at] as number) ^ changedFlag;
    }, true);
  }
}

function inRankOrder(visitAll: (each: EntryVisitor) => void, visit: EntryVisitor): void {
  const all: { entries: Entries; slab: number; at: number; rank: number }[] = [];
  visitAll((entries, slab, at) => {
    all.push({ entries, slab, at, rank: rankAt(entries.bytes[slab] as Latin1Buffer, at) });
  });
  all.sort((a, b) => a.rank - b.rank);
  for (const { entries, slab, at } of all) visit(entries, slab, at);
}
