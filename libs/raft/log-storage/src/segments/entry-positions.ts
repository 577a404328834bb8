import type { LogIndex } from '@kiwi/raft-core';

/** The position of a frame. */
export interface FramePosition {
  readonly segment: number;
  /** The distance from the start of the file, in bytes. */
  readonly offset: number;
}

/** Offsets are below this value, so a position fits in one number, with 8 bytes per entry. */
const offsetsPerSegment = 2 ** 32;

/** The position of the frame that contains each entry. */
export class EntryPositions {
  #positions: number[] = [];
  #firstIndex: LogIndex = 1;

  /** The first entry with a known position. */
  get firstIndex(): LogIndex {
    return this.#firstIndex;
  }

  get lastIndex(): LogIndex {
    return this.#firstIndex + this.#positions.length - 1;
  }

  /** Adds the next entry. The first one may have any index. */
  append(index: LogIndex, { segment, offset }: FramePosition): void {
    if (this.#positions.length === 0) this.#firstIndex = index;
    this.#positions.push(segment * offsetsPerSegment + offset);
  }

  /** Null when the position is not known. */
  find(index: LogIndex): FramePosition | null {
    const position = this.#positions[index - this.#firstIndex];
    if (position === undefined) return null;
    const segment = Math.floor(position / offsetsPerSegment);
    return { segment, offset: position - segment * offsetsPerSegment };
  }

  /** Removes the entries from `index` on. */
  truncate(index: LogIndex): void {
    const kept = Math.max(0, index - this.#firstIndex);
    if (kept < this.#positions.length) this.#positions.length = kept;
  }

  /** Removes the entries up to `index`. */
  compact(index: LogIndex): void {
    const gone = index + 1 - this.#firstIndex;
    if (gone <= 0) return;
    this.#positions = this.#positions.slice(gone);
    this.#firstIndex = index + 1;
  }
}
