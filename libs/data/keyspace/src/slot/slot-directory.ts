import { writeText } from '@kiwi/datatypes';
import { blockOffset, slabBlocksShift } from '../arena/arena.ts';
import type { Arena } from '../arena/arena.ts';
import type { Latin1Buffer } from '../arena/latin1-buffer.ts';
import { slotCount } from '../key-slot.ts';
import type { Value } from '../value.ts';
import {
  deadlineFlag,
  heapKind,
  kindOf,
  lengthOf,
  readValue,
  textKind,
  valueLength,
  valueStart,
} from './entry.ts';
import { findBucket, homeBucket, offsetMask, slabOf } from './entry-hash-table.ts';

/**
 * log2 of the words per slot: block of the hash table plus one, its shift, the epoch in which
 * entries may be overwritten, one unused.
 */
const wordsShift = 2;
const shiftAt = 1;
const epochAt = 2;

const cacheLineBytes = 64;

/** Memory of a directory with at least one slot. */
export const directoryBytes = (slotCount << wordsShift) * 4;

/** Shared by all tables without keys. Never written to. */
const emptyDirectory = new Int32Array(slotCount << wordsShift);

/**
 * A flat 256 KiB index over all slots that stays in the CPU cache, so the common lookup touches no
 * `Slot` object. The 16,384 slot objects do not fit in the cache, and waiting for them took half of
 * a command's time in the keyspace.
 *
 * It covers only the common case: a slot with one part, a key without a deadline, a value of the
 * same kind and length. Otherwise it reports that it does not know, and the caller asks the slot.
 */
export class SlotDirectory {
  private readonly arena: Arena;
  private words = emptyDirectory;
  /** The offset of the last entry found. */
  private at = 0;
  /** The index of the bucket that {@link homeOf} found. */
  home = 0;

  constructor(arena: Arena) {
    this.arena = arena;
  }

  /**
   * The value of a key without a deadline, by the key's hash. undefined means unknown, not missing.
   */
  get(slotIndex: number, key: string, hash: number): Value | undefined {
    const bytes = this.find(slotIndex, key, hash);
    if (bytes === null) return undefined;
    const { at } = this;
    if (((bytes[at] as number) & deadlineFlag) !== 0) return undefined;
    return readValue(bytes, at, this.arena.heap);
  }

  /**
   * Overwrites the value of a key in place if the key has no deadline and the new value has the
   * same kind and length and needs no heap object. Returns false if it did nothing.
   *
   * @param epoch the tracker's present epoch
   */
  overwrite(slotIndex: number, key: string, hash: number, value: Value, epoch: number): boolean {
    if (this.words[(slotIndex << wordsShift) + epochAt] !== epoch) return false;
    const kind = kindOf(value);
    if (kind === heapKind) return false;
    const bytes = this.find(slotIndex, key, hash);
    if (bytes === null) return false;
    const { at } = this;
    // The first byte also contains flags.
    if (bytes[at] !== kind || lengthOf(value, kind) !== valueLength(bytes, at)) return false;
    const start = valueStart(bytes, at);
    if (kind === textKind) writeText(bytes, start, value as string);
    else bytes.writeDoubleLE(value as number, start);
    return true;
  }

  /** Records the location of a slot's hash table; -1 if there is none, or several. */
  note(slotIndex: number, block: number, shift: number): void {
    if (this.words === emptyDirectory) {
      if (block < 0) return;
      this.words = emptyDirectory.slice();
    }
    const entry = slotIndex << wordsShift;
    this.words[entry] = block + 1;
    this.words[entry + shiftAt] = shift;
    this.words[entry + epochAt] = 0;
  }

  /**
   * Allows overwriting in place until the epoch ends. The next cut writes the slot anyway, and the
   * current one does not need its old content.
   */
  permitOverwriting(slotIndex: number, epoch: number): void {
    if (this.words === emptyDirectory) return;
    this.words[(slotIndex << wordsShift) + epochAt] = epoch;
  }

  /** The words that contain the first bucket for a hash, at the index `home`; null if unknown. */
  homeOf(slotIndex: number, hash: number): Int32Array | null {
    const { words: directory } = this;
    const entry = slotIndex << wordsShift;
    const block = (directory[entry] as number) - 1;
    if (block < 0) return null;
    this.home = (blockOffset(block) >> 2) + homeBucket(hash, directory[entry + shiftAt] as number);
    return this.arena.words[block >>> slabBlocksShift] as Int32Array;
  }

  /**
   * Reads the start of an entry and the next cache line, given the two words of its bucket. The
   * returned sum has no meaning.
   */
  read(high: number, low: number): number {
    const bytes = this.arena.bytes[slabOf(high, low)] as Latin1Buffer;
    const at = low & offsetMask;
    const next = at + cacheLineBytes;
    return (bytes[at] as number) + (next < bytes.length ? (bytes[next] as number) : 0);
  }

  /**
   * The memory that contains the entry of a key, at the offset `at`; null if the key is not found.
   */
  private find(slotIndex: number, key: string, hash: number): Latin1Buffer | null {
    const { arena, words: directory } = this;
    const entry = slotIndex << wordsShift;
    const block = (directory[entry] as number) - 1;
    if (block < 0) return null;
    const words = arena.words[block >>> slabBlocksShift] as Int32Array;
    const shift = directory[entry + shiftAt] as number;
    const bucket = findBucket(arena, words, blockOffset(block) >> 2, shift, key, hash);
    if (bucket < 0) return null;
    const low = words[bucket + 1] as number;
    this.at = low & offsetMask;
    return arena.bytes[slabOf(words[bucket] as number, low)] as Latin1Buffer;
  }
}
