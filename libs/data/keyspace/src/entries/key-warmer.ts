import { keySlot } from '../key-slot.ts';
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

interface WarmedTable {
  readonly directory: SlotDirectory;
  readonly entries: Entries;
  readonly slots: readonly ({ readonly size: number } | undefined)[];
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
  // Slots and hashes always belong to `keys`.
  private readonly keys = new Array<string>(expectedKeysMax).fill('');
  /** The tables of keys added since the last `warm`. */
  private readonly tables: (WarmedTable | null)[] = [];
  private readonly slots = new Int32Array(expectedKeysMax);
  private readonly hashes = new Int32Array(expectedKeysMax);
  /** For each key, the two words of the first bucket that may hold it. */
  private readonly buckets = new Int32Array(2 * expectedKeysMax);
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
    this.hashes.fill(this.lastHash);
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
    if (i > 0 && hash === this.hashes[i - 1] && key === this.keys[i - 1]) return;
    this.keys[i] = key;
    this.tables[i] = table;
    this.slots[i] = keySlot(key);
    this.hashes[i] = hash;
    this.count = i + 1;
  }

  /** Reads the buckets and entries of the added keys. */
  warm(): void {
    const { tables, count } = this;
    this.count = 0;
    this.at = this.keys[0] === this.lastKey ? 1 : 0;
    // A single key gains nothing.
    if (count > 1) this.read(count);
    // Otherwise a cleared table would stay in memory.
    tables.fill(null, 0, count);
  }

  private read(count: number): void {
    const { tables, slots, hashes, buckets } = this;
    let seen = 0;
    for (let i = 0; i < count; i++) {
      const { directory } = tables[i] as WarmedTable;
      seen ^= directory.readHome(slots[i] as number, hashes[i] as number);
    }
    for (let i = 0; i < count; i++) {
      const { directory } = tables[i] as WarmedTable;
      directory.copyBucket(slots[i] as number, hashes[i] as number, buckets, 2 * i);
    }
    for (let i = 0; i < count; i++) {
      const table = tables[i] as WarmedTable;
      const low = buckets[2 * i + 1] as number;
      // A new key needs the objects of its slot.
      if (low === 0) seen ^= table.slots[slots[i] as number]?.size ?? 0;
      else seen ^= table.entries.warm(buckets[2 * i] as number, low);
    }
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
    const { at, keys } = this;
    if (key === keys[at]) {
      this.lastSlot = this.slots[at] as number;
      this.lastHash = this.hashes[at] as number;
      this.at = at + 1 === expectedKeysMax ? 0 : at + 1;
    } else {
      this.lastSlot = keySlot(key);
      this.lastHash = keyHash(key, this.hashSeed);
    }
    this.lastKey = key;
  }
}
