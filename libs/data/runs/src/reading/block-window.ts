import type { BlockReader } from '../format/block.ts';
import type { Summary } from '../format/summary.ts';
import { allocate, noBytes } from '../records/bytes.ts';

/** Consecutive blocks of a page, read at once into memory that the next read reuses. */
export class BlockWindow {
  #bytes = noBytes;
  #summary: Summary | null = null;
  #first = 0;
  #end = 0;

  /** Moves the window to a block. The caller must fill the returned memory from its offset on. */
  move(summary: Summary, first: number, bytesMax: number): Uint8Array {
    this.#summary = summary;
    this.#first = first;
    this.#end = summary.endOfRead(first, bytesMax);
    const length = summary.offsetOf(this.#end) - summary.offsetOf(first);
    const size = this.#bytes.length;
    if (size < length || size > 2 * Math.max(length, bytesMax)) {
      this.#bytes = allocate(Math.max(length, Math.min(2 * length, bytesMax)));
    }
    return this.#bytes.subarray(0, length);
  }

  /** Verifies and opens a block, if the window has it. */
  open(summary: Summary, block: number, reader: BlockReader): boolean {
    if (summary !== this.#summary || block < this.#first || block >= this.#end) return false;
    const at = summary.offsetOf(block) - summary.offsetOf(this.#first);
    reader.open(this.#bytes, at, summary.verify(block, this.#bytes, at));
    return true;
  }
}
