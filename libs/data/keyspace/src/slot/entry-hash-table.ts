import { blockOffset, sizeClassFor, slabBlocksShift, slabShift } from '../arena/arena.ts';
import type { Arena } from '../arena/arena.ts';
import type { Latin1Buffer } from '../arena/latin1-buffer.ts';
import { holdsKey } from './entry.ts';

// Module-level constants: in a VM context, access through the global object costs more than the
// call.
const { clz32, imul, max } = Math;

/**
 * A bucket has two words. The first holds the key's hash, with the upper bits of the slab number in
 * its lowest eight bits. The second holds the lower bits of the slab number and the offset in the
 * slab. It is 0 in a free bucket, because no entry starts at offset 0 of a slab.
 */
const bucketWords = 2;
const bucketBytes = 8;
const hashMask = ~0xff;
const lowSlabBits = 32 - slabShift;
const lowSlabMask = (1 << lowSlabBits) - 1;
/** The bits of the second word that hold the entry's offset in its slab. */
export const offsetMask = (1 << slabShift) - 1;
const bucketsMin = 8;

/** Two free buckets. */
const noWords = new Int32Array(2 * bucketWords);

/**
 * A hash table that finds entries: open addressing with linear probing (Knuth, The Art of Computer
 * Programming, volume 3, section 6.4, algorithms L and R), at most three quarters full. It is
 * stored in the arena. It is a base class of its owner rather than a member, which saves one object
 * per lookup.
 *
 * Fields are `private`, not `#private`: plain fields measure faster.
 */
export abstract class EntryHashTable {
  /** Number of entries. */
  size = 0;
  protected readonly arena: Arena;
  /**
   * The words that contain the table, the index of its first word, and the shift that turns a mixed
   * hash into a bucket number.
   */
  private words: Int32Array = noWords;
  private base = 0;
  private shift = 31;
  /** The block of the table; -1 if there is none. */
  private block = -1;

  constructor(arena: Arena) {
    this.arena = arena;
  }

  /** The bucket of a key as the index of its first word; -1 if the key does not exist. */
  protected find(key: string, hash: number): number {
    return findBucket(this.arena, this.words, this.base, this.shift, key, hash);
  }

  /** Called after the table moved to other memory. */
  protected abstract moved(): void;

  /** The slab number of the bucket's entry. */
  protected slabAt(bucket: number): number {
    const { words } = this;
    return slabOf(words[bucket] as number, words[bucket + 1] as number);
  }

  /** The memory that contains the bucket's entry. */
  protected bytesAt(bucket: number): Latin1Buffer {
    return this.arena.bytes[this.slabAt(bucket)] as Latin1Buffer;
  }

  /** The offset of the bucket's entry in its slab. */
  protected offsetAt(bucket: number): number {
    return (this.words[bucket + 1] as number) & offsetMask;
  }

  /** Adds a bucket for an entry whose key has this hash. */
  protected addBucket(hash: number, slab: number, offset: number): void {
    if (++this.size * 4 > this.bucketCount * 3) this.grow();
    const high = (hash & hashMask) | (slab >>> lowSlabBits);
    this.link(high, ((slab & lowSlabMask) << slabShift) | offset);
  }

  private link(high: number, low: number): void {
    const { words, base, shift } = this;
    const last = (-1 >>> shift) * bucketWords;
    let bucket = homeBucket(high, shift);
    while (words[base + bucket + 1] !== 0) bucket = bucket === last ? 0 : bucket + bucketWords;
    words[base + bucket] = high;
    words[base + bucket + 1] = low;
  }

  /** Frees a bucket and moves back those after it that could no longer be found. */
  protected removeBucket(at: number): void {
    this.size--;
    const { words, base, shift } = this;
    const mask = -1 >>> shift;
    let hole = (at - base) / bucketWords;
    let bucket = hole;
    for (;;) {
      bucket = (bucket + 1) & mask;
      const from = base + bucket * bucketWords;
      const low = words[from + 1] as number;
      if (low === 0) break;
      const home = imul((words[from] as number) & hashMask, 0x9e3779b1) >>> shift;
      // Keep it if its home is between the hole and its position.
      if (((bucket - home) & mask) < ((bucket - hole) & mask)) continue;
      words[base + hole * bucketWords] = words[from] as number;
      words[base + hole * bucketWords + 1] = low;
      hole = bucket;
    }
    words[base + hole * bucketWords + 1] = 0;
  }

  private grow(): void {
    const { words, base, block } = this;
    const before = this.bucketCount;
    const buckets = max(bucketsMin, 2 * before);
    this.block = this.arena.allocate(sizeClassFor(buckets * bucketBytes));
    this.words = this.arena.words[this.block >>> slabBlocksShift] as Int32Array;
    this.base = blockOffset(this.block) >> 2;
    this.shift = clz32(buckets - 1);
    this.words.fill(0, this.base, this.base + buckets * bucketWords);
    for (let at = base; at < base + before * bucketWords; at += bucketWords) {
      const low = words[at + 1] as number;
      if (low !== 0) this.link(words[at] as number, low);
    }
    if (block !== -1) this.arena.release(block, sizeClassFor(before * bucketBytes));
    this.moved();
  }

  /** Frees all buckets and releases the memory. */
  protected releaseBuckets(): void {
    this.size = 0;
    if (this.block === -1) return;
    this.arena.release(this.block, sizeClassFor(this.bucketCount * bucketBytes));
    this.block = -1;
    this.words = noWords;
    this.base = 0;
    this.shift = 31;
    this.moved();
  }

  /** The block of the table (-1 if there is none), and its shift. */
  get tableBlock(): number {
    return this.block;
  }

  get tableShift(): number {
    return this.shift;
  }

  /** Frees all buckets. */
  protected clearBuckets(): void {
    this.size = 0;
    this.words.fill(0, this.base, this.base + this.bucketCount * bucketWords);
  }

  private get bucketCount(): number {
    return this.block === -1 ? 0 : 1 << (32 - this.shift);
  }
}

/**
 * The bucket of a key in the table that starts at `base`, as the index of its first word; -1 if the
 * key does not exist.
 *
 * @param shift turns a mixed hash into a bucket number
 */
export function findBucket(
  arena: Arena,
  words: Int32Array,
  base: number,
  shift: number,
  key: string,
  hash: number,
): number {
  const last = (-1 >>> shift) * bucketWords;
  let bucket = homeBucket(hash, shift);
  for (;;) {
    const low = words[base + bucket + 1] as number;
    if (low === 0) return -1;
    const high = words[base + bucket] as number;
    if (((high ^ hash) & hashMask) === 0) {
      const bytes = arena.bytes[slabOf(high, low)] as Latin1Buffer;
      if (holdsKey(bytes, low & offsetMask, key, arena.heap)) return base + bucket;
    }
    bucket = bucket === last ? 0 : bucket + bucketWords;
  }
}

/**
 * The first bucket to probe for a hash, as the index of its first word. `shift` turns the mixed
 * hash into a bucket number.
 */
export function homeBucket(hash: number, shift: number): number {
  return (imul(hash & hashMask, 0x9e3779b1) >>> shift) * bucketWords;
}

/** The slab number from the two words of a bucket. */
export function slabOf(high: number, low: number): number {
  return ((high & ~hashMask) << lowSlabBits) | (low >>> slabShift);
}
