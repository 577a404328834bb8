import { EntryPositions } from './entry-positions.ts';
import type { LogChange } from './log-change.ts';
import { LogState } from './log-state.ts';
import type { Segment } from './segment.ts';

/**
 * The in-memory view of the log on disk: its state after all frames, the positions of its entries,
 * and its segments.
 */
export class LogReplay {
  readonly state = new LogState();
  readonly positions = new EntryPositions();
  readonly #segments: Segment[] = [];

  /** The oldest first. New frames go to the last one. */
  get segments(): readonly Segment[] {
    return this.#segments;
  }

  /** Adds a segment for the following frames. */
  begin(segment: Segment): void {
    this.#segments.push(segment);
  }

  /** Applies the frame at `offset` of the last segment. */
  frame(changes: readonly LogChange[], offset: number): void {
    const segment = this.#segments.at(-1) as Segment;
    const position = { segment: segment.header.number, offset };
    for (const change of changes) {
      this.state.apply(change);
      if (change.type === 'truncate') this.positions.truncate(change.from);
      if (change.type === 'compact') this.positions.compact(change.index);
      if (change.type === 'reset') this.#forgetEntries();
      if (change.type !== 'entries') continue;
      for (const { index } of change.heads) this.positions.append(index, position);
      segment.lastIndex = Math.max(segment.lastIndex, change.heads.at(-1)?.index ?? 0);
    }
  }

  /** Removes and returns the oldest segments that contain nothing of the log any more. */
  takeUnused(): readonly Segment[] {
    const last = this.#segments.length - 1;
    const needed = this.#segments.findIndex(
      ({ lastIndex }, i) => i === last || lastIndex > this.state.compactedIndex,
    );
    return this.#segments.splice(0, needed);
  }

  #forgetEntries(): void {
    this.positions.truncate(0);
    for (const segment of this.#segments) segment.lastIndex = 0;
  }
}
