import { murmurHash64 } from '../hyperloglog/murmur-hash.ts';
import { arrayBytes, heapNumberBytes, objectBytes } from '../memory/heap-bytes.ts';
import type { Part, PartedValue, PartTracker } from '../part/part.ts';
import { BloomBits } from './bloom-bits.ts';
import type { BloomChunk } from './bloom-bits.ts';
import { bloomTotal, encodeBloomHeader } from './bloom-layout.ts';
import type { BloomLayer, BloomLayout } from './bloom-layout.ts';
import { nextBloomLayer } from './bloom-sizing.ts';

const seedUpper = 0xc6a4a793;
const seedLower = 0x5bd1e995;

/**
 * The positions of an item's bits, as in Redis: `(a + i * b) mod 2^64 mod bits`. `a` is the item's
 * hash, and `b` is its hash with `a` as the seed. Stored filters depend on this.
 */
export class BloomProbes {
  private readonly firstLower: number;
  private readonly firstUpper: number;
  private readonly stepLower: number;
  private readonly stepUpper: number;

  constructor(item: string) {
    const first = murmurHash64(item, seedLower, seedUpper);
    this.firstLower = first.lower;
    this.firstUpper = first.upper;
    const step = murmurHash64(item, this.firstLower, this.firstUpper);
    this.stepLower = step.lower;
    this.stepUpper = step.upper;
  }

  /** The position of bit number `i` in a layer of up to 2^32 bits. */
  at(i: number, bits: number): number {
    const sum = this.firstLower + i * this.stepLower;
    const lower = sum >>> 0;
    const upper = (this.firstUpper + i * this.stepUpper + (sum - lower) / 2 ** 32) >>> 0;
    // In steps of 16 bits, every number stays exact.
    const middle = remainder(remainder(upper, bits) * 0x10000 + (lower >>> 16), bits);
    return remainder(middle * 0x10000 + (lower & 0xffff), bits);
  }
}

/** The operator % calls a slow library function for numbers beyond 31 bits. */
function remainder(value: number, divisor: number): number {
  return value - Math.floor(value / divisor) * divisor;
}

const filterBytes = objectBytes(5) + 2 * objectBytes(4) + 3 * arrayBytes(1);
const layerBytes = objectBytes(6) + 2 * heapNumberBytes + 8;

/** `full`: the filter does not scale. `tooLarge`: a further layer would exceed a limit. */
export type BloomOutcome = 'added' | 'present' | 'full' | 'tooLarge';

/** The offset and the bytes of a chunk. Part 0 also holds the encoded layout. */
export type BloomPartContent = readonly [offset: number, text: string, header?: string];

/** The methods of {@link BloomFilter} that do not change it. */
export type ReadonlyBloomFilter = Omit<BloomFilter, 'add' | 'write' | 'trackBy' | 'countedBytes'>;

type CountingLayer = BloomLayer & { count: number };

/**
 * A Bloom filter in layers, with the hashing and the order of bits that Redis uses. It counts all
 * its memory from the start, and allocates it as bits are set.
 */
export class BloomFilter implements PartedValue, BloomLayout {
  countedBytes = 0;
  readonly expansion: number;
  private readonly all: CountingLayer[];
  private readonly bits = new BloomBits(this);

  /** @param layout comes from `newBloomLayout`, or has passed `checkBloomLayout` */
  constructor({ expansion, layers }: BloomLayout) {
    this.expansion = expansion;
    this.all = layers.map((layer) => ({ ...layer }));
    this.bits.grow(bloomTotal(layers, 'bytes'));
  }

  /** The name that Redis gives this type. */
  get type() {
    return 'MBbloom--' as const;
  }

  get layers(): readonly BloomLayer[] {
    return this.all;
  }

  /** The bytes of all layers. */
  get length(): number {
    return this.bits.length;
  }

  /** Estimated memory in bytes. It follows from the layout alone. */
  get memoryBytes(): number {
    return filterBytes + this.all.length * layerBytes + BloomBits.memoryFor(this.length);
  }

  /** The memory on this node. */
  get heapBytes(): number {
    return this.memoryBytes;
  }

  /** False means that the item was never added. */
  has(item: string): boolean {
    return this.holds(new BloomProbes(item));
  }

  /**
   * Adds an item unless the filter seems to hold it.
   * @param excess how many items beyond its capacity a filter that does not scale accepts
   */
  add(item: string, excess = 0): BloomOutcome {
    const probes = new BloomProbes(item);
    if (this.holds(probes)) return 'present';
    const { all, bits } = this;
    let layer = all[all.length - 1] as CountingLayer;
    if (this.expansion === 0) {
      if (layer.count >= layer.capacity + excess) return 'full';
    } else if (layer.count >= layer.capacity) {
      const next = nextBloomLayer(this);
      if (next === null) return 'tooLarge';
      bits.grow(next.bytes);
      all.push((layer = { ...next }));
    }
    bits.parts.willChange(bits.first);
    layer.count++;
    const start = 8 * (bits.length - layer.bytes);
    for (let i = 0; i < layer.hashes; i++) bits.set(start + probes.at(i, 8 * layer.bytes));
    return 'added';
  }

  /** A range of the bytes of all layers. */
  read(from: number, end: number): string {
    return this.bits.read(from, end);
  }

  /** Overwrites bytes. Throws a RangeError if they do not lie within the layers. */
  write(from: number, text: string): void {
    this.bits.write(from, text);
  }

  clone(): BloomFilter {
    const copy = new BloomFilter(this);
    for (const part of this.parts()) copy.write(...this.bits.contentOf(part as BloomChunk));
    return copy;
  }

  get partCount(): number {
    return this.bits.parts.count;
  }

  get isTracked(): boolean {
    return this.bits.parts.isTracked;
  }

  trackBy(tracker: PartTracker): void {
    this.bits.parts.trackBy(tracker);
  }

  parts(): readonly Part[] {
    return this.bits.parts.all();
  }

  partAt(index: number): Part | undefined {
    return this.bits.parts.at(index);
  }

  contentOf(part: Part): BloomPartContent {
    const content = this.bits.contentOf(part as BloomChunk);
    return part === this.bits.first ? [...content, encodeBloomHeader(this)] : content;
  }

  /** Begins with the last layer, which usually has most of the items. */
  private holds(probes: BloomProbes): boolean {
    const { all, bits } = this;
    let start = 8 * bits.length;
    for (let number = all.length - 1; number >= 0; number--) {
      const { bytes, hashes } = all[number] as BloomLayer;
      start -= 8 * bytes;
      let i = 0;
      while (i < hashes && bits.has(start + probes.at(i, 8 * bytes))) i++;
      if (i === hashes) return true;
    }
    return false;
  }
}
