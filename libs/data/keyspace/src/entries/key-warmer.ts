import { keySlot } from '../key-slot.ts';
import { bucketWords, findHash, homeBucket, noBuckets } from './bucket.ts';
import type { Buckets } from './bucket.ts';
import type { Entries } from './entries.ts';
import { keyHash } from './key-hash.ts';
import type { SlotDirectory } from './slot-directory.ts';

/**
 * The largest number of keys to prefetch together. The CPU cannot wait for more loads at once, and
 * early ones could leave the cache again.
 */
export const expectedKeysMax = 32;
/** Longer keys are not remembered. */
const rememberedLengthMax = 512;

interface WarmedSlot {
  readonly size: number;
  partOf(key: string): Buckets;
}

interface WarmedTable {
  readonly directory: SlotDirectory;
  readonly entries: Entries;
  readonly slots: readonly (WarmedSlot | undefined)[];
}

/** An expected key, and what the steps of prefetching have found out about it. */
class ExpectedKey implements Buckets {
  key = '';
  slot = keySlot('');
  hash: number;
  /** It is null after `warm`. Otherwise a cleared table would stay in memory. */
  table: WarmedTable | null = null;
  words = noBuckets.words;
  base = 0;
  shift = 0;
  /** The word of the first bucket to probe. */
  home = 0;
  /** The two words of the first bucket that may hold it. */
  high = 0;
  low = 0;

  constructor(hashSeed: number) {
    this.hash = keyHash('', hashSeed);
  }

  locate(): void {
    const { directory, slots } = this.table as WarmedTable;
    if (!directory.locate(this.slot, this)) {
      const isDivided = directory.isDivided(this.slot);
      const buckets = isDivided ? (slots[this.slot] as WarmedSlot).partOf(this.key) : noBuckets;
      this.words = buckets.words;
      this.base = buckets.base;
      this.shift = buckets.shift;
    }
    this.home = this.base + homeBucket(this.hash, this.shift) * bucketWords;
  }

  probe(): void {
    const { words } = this;
    const bucket = findHash(words, this.base, this.shift, this.hash);
    this.low = bucket < 0 ? 0 : (words[bucket + 1] as number);
    if (bucket >= 0) this.high = words[bucket] as number;
    this.words = noBuckets.words;
  }

  readEntry(): number {
    const { entries, slots } = this.table as WarmedTable;
    // A new key needs the objects of its slot.
    return this.low === 0 ? (slots[this.slot]?.size ?? 0) : entries.warm(this.high, this.low);
  }
}

/**
 * Prefetches the keys of upcoming commands. Each key is hashed once for everything its command
 * does.
 *
 * A lookup reads a bucket of the hash table and then the entry, and with many keys each read waits
 * for memory. Here the buckets of all keys are read first, then all entries, so the waits overlap
 * (group prefetching: Chen et al., "Improving Hash Join Performance through Prefetching", ICDE
 * 2004). This changes no data, and an unused prefetch costs only time.
 *
 * Fields are `private`, not `#private`: plain fields measure faster.
 */
export class KeyWarmer {
  private readonly hashSeed: number;
  private readonly keys: readonly ExpectedKey[];
  private count = 0;
  /** The index of the next expected key. */
  private at = 0;
  /** The last requested key, which may not have been expected. */
  private lastKey = '';
  private lastSlot = keySlot('');
  private lastHash: number;
  /**
   * The sum of all prefetched words. It has no meaning, but without a use the reads would be
   * optimised away.
   */
  seen = 0;

  /** @param hashSeed the seed of the tables */
  constructor(hashSeed: number) {
    this.hashSeed = hashSeed;
    this.lastHash = keyHash('', hashSeed);
    this.keys = Array.from({ length: expectedKeysMax }, () => new ExpectedKey(hashSeed));
  }

  /**
   * Adds a key of an upcoming command, in the order of the commands. The first call after
   * `warm` starts a new list.
   */
  add(table: WarmedTable, key: string): void {
    const i = this.count;
    if (i === expectedKeysMax || key.length > rememberedLengthMax) return;
    const hash = keyHash(key, this.hashSeed);
    // A repeated key never reaches `find`, which would wait for it and hash all later keys again.
    const last = i > 0 ? this.keys[i - 1] : undefined;
    if (last !== undefined && hash === last.hash && key === last.key) return;
    const expected = this.keys[i] as ExpectedKey;
    expected.key = key;
    expected.slot = keySlot(key);
    expected.hash = hash;
    expected.table = table;
    this.count = i + 1;
  }

  /** Reads the buckets and entries of the added keys. */
  warm(): void {
    const { keys, count } = this;
    this.count = 0;
    this.at = (keys[0] as ExpectedKey).key === this.lastKey ? 1 : 0;
    // A single key gains nothing.
    if (count > 1) this.read(count);
    for (let i = 0; i < count; i++) (keys[i] as ExpectedKey).table = null;
  }

  /** The loops that wait for memory do nothing else, so that the processor can run far ahead. */
  private read(count: number): void {
    const { keys } = this;
    let seen = 0;
    for (let i = 0; i < count; i++) (keys[i] as ExpectedKey).locate();
    for (let i = 0; i < count; i++) {
      const { words, home } = keys[i] as ExpectedKey;
      seen ^= words[home] as number;
    }
    for (let i = 0; i < count; i++) (keys[i] as ExpectedKey).probe();
    for (let i = 0; i < count; i++) seen ^= (keys[i] as ExpectedKey).readEntry();
    this.seen = seen;
  }

  /** The hash slot of a key. */
  slotOf(key: string): number {
    if (key !== this.lastKey) this.find(key);
    return this.lastSlot;
  }

  /** The hash of a key with the seed of the tables. */
  hashOf(key: string): number {
    if (key !== this.lastKey) this.find(key);
    return this.lastHash;
  }

  private find(key: string): void {
    const { at } = this;
    const expected = this.keys[at] as ExpectedKey;
    if (key === expected.key) {
      this.lastSlot = expected.slot;
      this.lastHash = expected.hash;
      this.at = at + 1 === expectedKeysMax ? 0 : at + 1;
    } else {
      this.lastSlot = keySlot(key);
      this.lastHash = keyHash(key, this.hashSeed);
    }
    this.lastKey = key;
  }
}
