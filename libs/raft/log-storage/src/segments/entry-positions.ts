import type { LogIndex } from '@kiwi/raft-core';

/** The position of a frame. */
export interface FramePosition {
  readonly segment: number;
  /** The distance from the start of the file, in bytes. */
  readonly offset: number;
}

/** The position of the frame that contains each entry. */
export class EntryPositions {
  // Segment numbers grow without a limit, so one double cannot hold a segment and an offset.
  #segments: number[] = [];
  #offsets: number[] = [];
  #firstIndex: LogIndex = 1;

  /** The first entry with a known position. */
  get firstIndex(): LogIndex {
    return this.#firstIndex;
  }

  get lastIndex(): LogIndex {
    return this.#firstIndex + this.#offsets.length - 1;
  }

  /** Adds the next entry. The first one may have any index. */
  append(index: LogIndex, { segment, offset }: FramePosition): void {
    if (this.#offsets.length === 0) this.#firstIndex = index;
    this.#segments.push(segment);
    this.#offsets.push(offset);
  }

  /** Null when the position is not known. */
  find(index: LogIndex): FramePosition | null {
    const segment = this.#segments[index - this.#firstIndex];
    const offset = this.#offsets[index - this.#firstIndex];
    return segment === undefined || offset === undefined ? null : { segment, offset };
  }

  /** Removes the entries from `index` on. */
  truncate(index: LogIndex): void {
    const kept = Math.max(0, index - this.#firstIndex);
    if (kept < this.#offsets.length) this.#segments.length = this.#offsets.length = kept;
  }

  /** Removes the entries up to `index`. */
  compact(index: LogIndex): void {
    const gone = index + 1 - this.#firstIndex;
    if (gone <= 0) return;
    this.#segments = this.#segments.slice(gone);
    this.#offsets = this.#offsets.slice(gone);
    this.#firstIndex = index + 1;
  }
}
