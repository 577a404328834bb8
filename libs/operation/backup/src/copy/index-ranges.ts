import type { LogIndex } from '@kiwi/raft-core';

/** Both ends are included. */
type IndexRange = readonly [from: LogIndex, to: LogIndex];

/** Beyond this, the oldest ranges are forgotten. */
const rangesMax = 1000;

/** A set of log indexes. Its size depends on the number of gaps, and not on the number of files. */
export class IndexRanges {
  #ranges: readonly IndexRange[] = [];

  /** They are ascending, with a gap between any two. */
  get ranges(): readonly IndexRange[] {
    return this.#ranges;
  }

  add(from: LogIndex, to: LogIndex): void {
    if (from > to) return;
    const touched = this.#ranges.filter(([first, last]) => first <= to + 1 && last >= from - 1);
    const joined: IndexRange = [
      Math.min(from, touched[0]?.[0] ?? from),
      Math.max(to, touched.at(-1)?.[1] ?? to),
    ];
    this.#ranges = [
      ...this.within(0, joined[0] - 1),
      joined,
      ...this.within(joined[1] + 1, Infinity),
    ].slice(-rangesMax);
  }

  remove(from: LogIndex, to: LogIndex): void {
    if (from <= to) this.#ranges = [...this.within(0, from - 1), ...this.within(to + 1, Infinity)];
  }

  within(from: LogIndex, to: LogIndex): IndexRange[] {
    return this.#ranges
      .map(([first, last]): IndexRange => [Math.max(first, from), Math.min(last, to)])
      .filter(([first, last]) => first <= last);
  }
}
