import { offsetBits } from '../arena/arena.ts';
import type { Latin1Buffer } from '../arena/bytes.ts';
import type { Entries } from './entries.ts';
import { holdsKey } from './entry.ts';

// A module-level constant: in a VM context, access through the global object costs more than the
// call.
const { imul } = Math;

/**
 * A bucket has two words. The first holds the key's hash, with the upper bits of the slab number in
 * its lowest eight bits. The second holds the lower bits of the slab number and the offset in the
 * slab. It is 0 in a free bucket, because no entry starts at offset 0 of a slab.
 */
export const bucketWords = 2;
const hashMask = ~0xff;
const lowSlabBits = 32 - offsetBits;
/** The bits of the second word that hold the entry's offset in its slab. */
export const offsetMask = (1 << offsetBits) - 1;

/** Where a hash table is: the words of its slab, its first bucket, and its shift. */
export interface Buckets {
  words: Int32Array;
  base: number;
  shift: number;
}

/** Two free buckets. */
export const noBuckets: Readonly<Buckets> = {
  words: new Int32Array(2 * bucketWords),
  base: 0,
  shift: 31,
};

/** The slab number from the two words of a bucket. */
export function slabOf(high: number, low: number): number {
  return ((high & ~hashMask) << lowSlabBits) | (low >>> offsetBits);
}

export function highWord(hash: number, slab: number): number {
  return (hash & hashMask) | (slab >>> lowSlabBits);
}

export function lowWord(slab: number, at: number): number {
  return (slab << offsetBits) | at;
}

/** The number of the first bucket to probe for a hash. `shift` turns the mixed hash into it. */
export function homeBucket(hash: number, shift: number): number {
  return imul(hash & hashMask, 0x9e3779b1) >>> shift;
}

/** Works like {@link findBucket}, but any key with this hash will do. */
export function findHash(words: Int32Array, base: number, shift: number, hash: number): number {
  const mask = -1 >>> shift;
  for (let bucket = homeBucket(hash, shift); ; bucket = (bucket + 1) & mask) {
    const at = base + bucket * bucketWords;
    if (words[at + 1] === 0) return -1;
    if ((((words[at] as number) ^ hash) & hashMask) === 0) return at;
  }
}

/**
 * The bucket of a key in the table that starts at `base`, as the index of its first word; -1 if the
 * key does not exist.
 */
export function findBucket(
  entries: Entries,
  words: Int32Array,
  base: number,
  shift: number,
  key: string,
  hash: number,
): number {
  const mask = -1 >>> shift;
  for (let bucket = homeBucket(hash, shift); ; bucket = (bucket + 1) & mask) {
    const at = base + bucket * bucketWords;
    const low = words[at + 1] as number;
    if (low === 0) return -1;
    const high = words[at] as number;
    if (((high ^ hash) & hashMask) !== 0) continue;
    const bytes = entries.bytes[slabOf(high, low)] as Latin1Buffer;
    if (holdsKey(bytes, low & offsetMask, key, entries.heap)) return at;
  }
}
