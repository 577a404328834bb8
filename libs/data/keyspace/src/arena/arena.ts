import { HeapValues } from './heap-values.ts';
import type { Latin1Buffer } from './latin1-buffer.ts';

/** log2 of the smallest block. All other blocks are this size times a power of two. */
const smallestShift = 6;
/** Bits of an offset in a slab. */
export const slabShift = 26;
/** The slab's number is shifted left by this many bits in a block's number. */
export const slabBlocksShift = slabShift - smallestShift;
/**
 * Size classes of the first slabs. They start small, so a database with few keys takes little
 * memory. Later slabs are large, because the C library maps large areas directly from the system.
 */
const firstSlabClass = sizeClassFor(64 * 1024);
const secondSlabClass = sizeClassFor(1024 * 1024);
const slabClass = slabBlocksShift;
const blockMask = (1 << slabBlocksShift) - 1;

/** Bytes of a block of this size class. */
export function blockBytes(sizeClass: number): number {
  return 1 << (sizeClass + smallestShift);
}

/** The smallest size class whose blocks hold `bytes`. */
export function sizeClassFor(bytes: number): number {
  return Math.max(0, 32 - Math.clz32(bytes - 1) - smallestShift);
}

/** The offset of a block in its slab, in bytes. */
export function blockOffset(block: number): number {
  return (block & blockMask) << smallestShift;
}

/**
 * Memory outside the JavaScript heap, which the garbage collector does not scan. Millions of small
 * strings therefore cost it nothing.
 *
 * Blocks are 64 bytes times a power of two, cut from slabs of up to 64 MiB. A freed block serves
 * the next request of its size, or is halved for smaller ones. A block's number holds its slab and
 * its position there. It stays below 2^31, which is enough for 128 GiB.
 */
export class Arena {
  /**
   * Each slab's memory in two views: as bytes, and as 32-bit words. Public because an accessor call
   * would cost more than the access.
   */
  readonly bytes: Latin1Buffer[] = [];
  readonly words: Int32Array[] = [];
  /** Values that entries refer to because they must stay on the heap. */
  readonly heap = new HeapValues();
  /** Bytes in use by entries. Their owners keep the count. */
  entryBytes = 0;
  private allocated = 0;
  /** Free blocks by size class. */
  private readonly free: number[][] = Array.from({ length: slabClass + 1 }, () => []);

  /** Bytes of all blocks in use. */
  get allocatedBytes(): number {
    return this.allocated;
  }

  /** Returns a block of this size class. Its content is arbitrary. */
  allocate(sizeClass: number): number {
    this.allocated += blockBytes(sizeClass);
    let from = sizeClass;
    while (from <= slabClass && this.free[from]?.length === 0) from++;
    if (from > slabClass) from = this.addSlab(sizeClass);
    const block = this.free[from]?.pop() as number;
    while (from > sizeClass) {
      from--;
      (this.free[from] as number[]).push(block + (1 << from));
    }
    return block;
  }

  release(block: number, sizeClass: number): void {
    this.allocated -= blockBytes(sizeClass);
    (this.free[sizeClass] as number[]).push(block);
  }

  /** Adds a slab as one free block and returns its size class, which is at least `sizeClassMin`. */
  private addSlab(sizeClassMin: number): number {
    const slab = this.bytes.length;
    const wanted = [firstSlabClass, secondSlabClass][slab] ?? slabClass;
    const sizeClass = Math.max(wanted, sizeClassMin);
    if (sizeClass > slabClass || slab >= 1 << (31 - slabBlocksShift)) {
      throw new RangeError('the arena is full');
    }
    const length = blockBytes(sizeClass);
    const bytes = Buffer.allocUnsafeSlow(length) as Latin1Buffer;
    this.bytes.push(bytes);
    this.words.push(new Int32Array(bytes.buffer, bytes.byteOffset, length >> 2));
    (this.free[sizeClass] as number[]).push(slab << slabBlocksShift);
    return sizeClass;
  }
}
