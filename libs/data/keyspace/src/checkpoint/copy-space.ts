import type { Latin1Buffer } from '../arena/latin1-buffer.ts';

const firstChunkBytes = 64 * 1024;
/**
 * Above the size that the C library takes from its own heap. Large areas that come and go would
 * fragment that heap.
 */
const chunkBytesMax = 64 * 1024 * 1024;
/** Above this size a garbage collection is worth its cost. */
const collectedBytesMin = 16 * 1024 * 1024;

const noBytes = Buffer.alloc(0) as unknown as Latin1Buffer;

/** Memory for copies with about the same lifetime, side by side in a few large areas. */
export class CopySpace {
  #chunk = noBytes;
  #used = 0;
  #nextBytes = firstChunkBytes;
  #bytes = 0;

  allocate(length: number): Latin1Buffer {
    if (this.#used + length > this.#chunk.length) {
      this.#chunk = Buffer.allocUnsafeSlow(Math.max(this.#nextBytes, length)) as Latin1Buffer;
      this.#used = 0;
      this.#bytes += this.#chunk.length;
      this.#nextBytes = Math.min(4 * this.#nextBytes, chunkBytesMax);
    }
    const start = this.#used;
    this.#used += length;
    return this.#chunk.subarray(start, start + length) as Latin1Buffer;
  }

  /** Releases all copies. */
  clear(): void {
    const isMuch = this.#bytes >= collectedBytesMin;
    this.#chunk = noBytes;
    this.#used = this.#bytes = 0;
    this.#nextBytes = firstChunkBytes;
    // Asks V8 to collect. An idle node would otherwise never return this memory, because V8 starts
    // a collection only after large allocations outside its heap. The requested memory is never
    // touched, so it costs nothing.
    if (isMuch) Buffer.allocUnsafeSlow(chunkBytesMax);
  }
}
