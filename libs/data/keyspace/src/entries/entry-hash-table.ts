import type { Arena } from '../arena/arena.ts';
import { bucketWords, findBucket, homeBucket, noBuckets, offsetMask, slabOf } from './bucket.ts';
import type { Entries } from './entries.ts';

/** The words before the buckets in the arena: all bytes, and the owner's slot and part. */
export const tableHeaderWords = 4;
export const tableSlotAt = 1;
export const tablePartAt = 2;
/** Stored as the slot of a table that is released. */
export const noSlot = -1;

const bucketsMin = 4;

/** Room for the buckets that `warm` reads. */
const used = new Int32Array(1024);

/**
 * A hash table that finds entries: open addressing with linear probing (Knuth, The Art of Computer
 * Programming, volume 3, section 6.4, algorithms L and R), between an eighth and three quarters
 * full. It is stored in an arena. It is a base class of its owner rather than a member, which saves
 * one object per lookup.
 */
export abstract class EntryHashTable {
  /** Number of entries. */
  size = 0;
  /**
   * The slab that contains the table (-1 if there is none), its words, the index of the first
   * bucket, and the shift that turns a mixed hash into a bucket number.
   */
  slab = -1;
  words: Int32Array = noBuckets.words;
  base = 0;
  shift = 31;

  /** The arena of the tables. */
  protected abstract get tables(): Arena;
  protected abstract get entries(): Entries;
  /** Called after the table moved. The owner writes its slot and part into the header. */
  protected abstract moved(): void;

  /** The bucket of a key as the index of its first word; -1 if the key does not exist. */
  find(key: string, hash: number): number {
    return findBucket(this.entries, this.words, this.base, this.shift, key, hash);
  }

  /** Reads all entries. They lie anywhere, and in a tight loop their waits for memory overlap. */
  private warm(): void {
    const { words, base, entries } = this;
    const end = base + this.bucketCount * bucketWords;
    let count = 0;
    // A branch on each bucket would be mispredicted half of the time, and end the overlap.
    for (let at = base; at < end && count < used.length; at += bucketWords) {
      const low = words[at + 1] as number;
      used[count] = at;
      count += (low | -low) >>> 31;
    }
    let sum = 0;
    for (let i = 0; i < count; i++) {
      const at = used[i] as number;
      sum ^= entries.warm(words[at] as number, words[at + 1] as number);
    }
    used[0] = sum;
  }

  /**
   * Calls back for every entry, in an order that differs between nodes.
   * @param isWarm whether the entries were read a moment ago
   */
  forEachEntry(visit: (slab: number, at: number) => void, isWarm = false): void {
    const { words, base } = this;
    const end = base + this.bucketCount * bucketWords;
    if (!isWarm) this.warm();
    for (let bucket = base; bucket < end; bucket += bucketWords) {
      const low = words[bucket + 1] as number;
      if (low !== 0) visit(slabOf(words[bucket] as number, low), low & offsetMask);
    }
  }

  /** Adds up to `count` keys to `found`, from the entry with this number in bucket order on. */
  sample(first: number, count: number, found: string[]): void {
    const { words, base } = this;
    const end = Math.min(first + count, this.size);
    for (let bucket = base, number = 0; number < end; bucket += bucketWords) {
      const low = words[bucket + 1] as number;
      if (low === 0 || number++ < first) continue;
      found.push(this.entries.keyAt(slabOf(words[bucket] as number, low), low & offsetMask));
    }
  }

  /** Makes an empty table large enough for so many entries. */
  reserve(entries: number): void {
    this.rebuild(Math.max(bucketsMin, 2 ** Math.ceil(Math.log2((entries * 4) / 3))));
  }

  /** Moves the table to the newest slab of its arena. */
  relocate(): void {
    this.rebuild(this.bucketCount);
  }

  /** Adds a bucket with these words. Returns the index of the first one. */
  protected addBucket(high: number, low: number): number {
    const buckets = this.bucketCount;
    if (++this.size * 4 > buckets * 3) this.rebuild(Math.max(bucketsMin, 2 * buckets));
    return this.link(high, low);
  }

  /** Frees a bucket and moves back those after it that could no longer be found. */
  protected removeBucket(at: number): void {
    const { words, base, shift } = this;
    const mask = -1 >>> shift;
    let hole = (at - base) / bucketWords;
    for (let bucket = (hole + 1) & mask; ; bucket = (bucket + 1) & mask) {
      const from = base + bucket * bucketWords;
      const low = words[from + 1] as number;
      if (low === 0) break;
      const home = homeBucket(words[from] as number, shift);
      // Keep it if its home is between the hole and its position.
      if (((bucket - home) & mask) < ((bucket - hole) & mask)) continue;
      words[base + hole * bucketWords] = words[from] as number;
      words[base + hole * bucketWords + 1] = low;
      hole = bucket;
    }
    words[base + hole * bucketWords + 1] = 0;
    if (--this.size === 0) this.rebuild(0);
    else if (this.size * 8 < this.bucketCount) this.rebuild(this.bucketCount / 2);
  }

  /** Removes all buckets, and returns the words of those that were in use. */
  protected takeBuckets(): (readonly [high: number, low: number])[] {
    const { words, base } = this;
    const taken: (readonly [number, number])[] = [];
    for (let at = base; taken.length < this.size; at += bucketWords) {
      if (words[at + 1] !== 0) taken.push([words[at] as number, words[at + 1] as number]);
    }
    this.size = 0;
    this.rebuild(0);
    return taken;
  }

  private link(high: number, low: number): number {
    const { words, base, shift } = this;
    const mask = -1 >>> shift;
    let bucket = homeBucket(high, shift);
    while (words[base + bucket * bucketWords + 1] !== 0) bucket = (bucket + 1) & mask;
    const at = base + bucket * bucketWords;
    words[at] = high;
    words[at + 1] = low;
    return at;
  }

  /** Moves the buckets to a new table of this size. With 0, they are dropped. */
  private rebuild(buckets: number): void {
    const { tables, slab, words, base } = this;
    const end = base + this.bucketCount * bucketWords;
    this.allocate(buckets);
    for (let at = base; at < end && buckets > 0; at += bucketWords) {
      const low = words[at + 1] as number;
      if (low !== 0) this.link(words[at] as number, low);
    }
    if (slab >= 0) {
      const start = base - tableHeaderWords;
      words[start + tableSlotAt] = noSlot;
      tables.release(slab, start * 4, words[start] as number);
    }
    this.moved();
  }

  private allocate(buckets: number): void {
    if (buckets === 0) {
      this.slab = -1;
      this.words = noBuckets.words;
      this.base = 0;
      this.shift = 31;
      return;
    }
    const { tables } = this;
    const length = tableHeaderWords + buckets * bucketWords;
    const start = tables.allocate(length * 4) / 4;
    this.slab = tables.head.number;
    this.words = tables.words[this.slab] as Int32Array;
    this.base = start + tableHeaderWords;
    this.shift = Math.clz32(buckets - 1);
    this.words.fill(0, start, start + length);
    this.words[start] = length * 4;
  }

  private get bucketCount(): number {
    return this.slab === -1 ? 0 : 1 << (32 - this.shift);
  }
}
