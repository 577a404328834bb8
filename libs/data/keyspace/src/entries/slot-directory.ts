import type { Arena } from '../arena/arena.ts';
import { slotCount } from '../key-slot.ts';
import { findBucket } from './bucket.ts';
import type { Buckets } from './bucket.ts';
import type { Entries } from './entries.ts';
import type { EntryCursor } from './entry-cursor.ts';
import type { EntryHashTable } from './entry-hash-table.ts';

/**
 * log2 of the words per slot: the index of the first bucket of its hash table, the slab of that
 * table, its shift, and the epoch in which entries may change without telling the slot.
 */
const wordsShift = 2;
const slabAt = 1;
const shiftAt = 2;
const epochAt = 3;
/** Stored instead of a bucket. 0 means that the slot is empty. */
const severalParts = -1;

/** Memory of a directory with at least one slot. */
export const directoryBytes = (slotCount << wordsShift) * 4;

/** Shared by all tables without keys. Never written to. */
const emptyDirectory = new Int32Array(slotCount << wordsShift);

/**
 * A flat 256 KiB index over the hash tables of all slots that have one part. It stays in the CPU
 * cache, so the common lookup touches no `Slot` object. The 16,384 slot objects do not fit in the
 * cache, and waiting for them took half of a command's time in the keyspace.
 */
export class SlotDirectory {
  private readonly entries: Entries;
  private readonly tables: Arena;
  private words = emptyDirectory;

  constructor(entries: Entries, tables: Arena) {
    this.entries = entries;
    this.tables = tables;
  }

  /** Whether the slot has several parts, so that only the slot can find a key. */
  isDivided(slotIndex: number): boolean {
    return this.words[slotIndex << wordsShift] === severalParts;
  }

  /** Points the cursor at a key of a slot that is not divided. Returns false if there is none. */
  seek(slotIndex: number, key: string, hash: number, cursor: EntryCursor): boolean {
    const { words: directory } = this;
    const entry = slotIndex << wordsShift;
    const base = directory[entry] as number;
    if (base === 0) return false;
    const words = this.tables.words[directory[entry + slabAt] as number] as Int32Array;
    const shift = directory[entry + shiftAt] as number;
    return cursor.pointAt(words, findBucket(this.entries, words, base, shift, key, hash));
  }

  /** Records the location of a slot's only hash table. */
  note(slotIndex: number, { base, slab, shift }: EntryHashTable): void {
    this.write(slotIndex, base, slab, shift);
  }

  noteSeveral(slotIndex: number): void {
    this.write(slotIndex, severalParts, 0, 0);
  }

  /**
   * Allows changes of existing entries until the epoch ends. The next cut writes the slot anyway,
   * and the current one does not need its old content.
   */
  permitChanges(slotIndex: number, epoch: number): void {
    if (this.words === emptyDirectory) return;
    this.words[(slotIndex << wordsShift) + epochAt] = epoch;
  }

  permitsChanges(slotIndex: number, epoch: number): boolean {
    return this.words[(slotIndex << wordsShift) + epochAt] === epoch;
  }

  /** Copies the location of a slot's only hash table. Returns false if it has none or several. */
  locate(slotIndex: number, found: Buckets): boolean {
    const { words: directory } = this;
    const entry = slotIndex << wordsShift;
    const base = directory[entry] as number;
    if (base <= 0) return false;
    found.words = this.tables.words[directory[entry + slabAt] as number] as Int32Array;
    found.base = base;
    found.shift = directory[entry + shiftAt] as number;
    return true;
  }

  private write(slotIndex: number, base: number, slab: number, shift: number): void {
    if (this.words === emptyDirectory) {
      if (base === 0) return;
      this.words = emptyDirectory.slice();
    }
    const entry = slotIndex << wordsShift;
    this.words[entry] = base;
    this.words[entry + slabAt] = slab;
    this.words[entry + shiftAt] = shift;
    this.words[entry + epochAt] = 0;
  }
}
