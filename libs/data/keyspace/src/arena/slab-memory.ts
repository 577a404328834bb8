import type { Latin1Buffer } from './bytes.ts';

const hugePageBytes = 2 * 1024 * 1024;
/** The C library puts a header of less than this size in front of an area. */
const headerBytes = 4096;
/**
 * The C library maps an area of more than 32 MiB directly from the system, and returns it when it
 * is freed. It may keep smaller ones for good. Pages that are never touched cost nothing. Linux
 * begins a mapping at a huge page if its length is a multiple of one.
 */
const mappedBytes = 17 * hugePageBytes - headerBytes;
/** Smaller slabs are not worth an area of their own. */
export const mappedSlabBytesMin = hugePageBytes - headerBytes;
const collectedBytesMin = 2 * mappedSlabBytesMin;
/** While writes go on, dropped slabs may amount to this share of the data. */
const droppedShareMax = 1 / 4;
/** V8 starts a collection when more than this was allocated outside its heap since the last. */
const collectionBytes = 64 * 1024 * 1024;

/** The bytes of mapped slabs since the last request for a collection, in the whole process. */
let unreportedBytes = 0;
let isUntouchedFree = true;

/** From now on, this process asks only for the memory that it uses. `ulimit -d` counts the rest. */
export function avoidUntouchedMemory(): void {
  isUntouchedFree = false;
}

/** Lets a mapped slab end with a huge page, because a part of one costs as much as the whole. */
export function fittedSlabBytes(length: number): number {
  if (length < mappedSlabBytesMin) return length;
  return Math.floor((length + headerBytes) / hugePageBytes) * hugePageBytes - headerBytes;
}

/** Memory for a slab, with arbitrary content. */
export function slabMemory(length: number): Latin1Buffer {
  const isMapped = isUntouchedFree && length >= mappedSlabBytesMin;
  if (!isMapped) return Buffer.allocUnsafeSlow(length) as Latin1Buffer;
  // V8 would count the whole area of an ArrayBuffer, and collect all garbage after every second
  // one. It does not count shared memory, so this function counts what the slabs really use.
  unreportedBytes += length;
  if (unreportedBytes > collectionBytes) requestCollection();
  const area = new SharedArrayBuffer(Math.max(length, mappedBytes));
  return Buffer.from(area, 0, length) as Latin1Buffer;
}

/** Makes V8 collect garbage soon, in small steps. The requested memory is never touched. */
export function requestCollection(): void {
  unreportedBytes = 0;
  if (isUntouchedFree) Buffer.allocUnsafeSlow(collectionBytes + 1);
}

/**
 * Counts slabs that nothing refers to any more. An idle node would keep them without a reminder.
 */
export class DroppedMemory {
  #bytes = 0;

  add(bytes: number): void {
    this.#bytes += bytes;
  }

  /**
   * Asks V8 to collect garbage if that is worth its cost.
   * @param busyBytes the size of the data while they are being written, and otherwise 0
   */
  collect(busyBytes: number): void {
    if (this.#bytes < Math.max(collectedBytesMin, busyBytes * droppedShareMax)) return;
    this.#bytes = 0;
    requestCollection();
  }
}
