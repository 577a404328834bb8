import type { Page } from '../format/page.ts';
import { bytesOf, runOf } from '../format/stack.ts';
import type { Run, Stack } from '../format/stack.ts';
import type { Cursor } from '../records/merger.ts';

/** The places from the first number on, and below the second. */
export type PlaceRange = readonly [from: number, to: number];

/** The ranges of a section whose records a cut leaves out. They do not overlap. */
export class DiscardedRanges {
  readonly ranges: readonly PlaceRange[];

  constructor(ranges: readonly PlaceRange[]) {
    this.ranges = ranges.toSorted((a, b) => a[0] - b[0]);
  }

  /** The stacks without the pages that lie within a range. It reads nothing. */
  trim(stacks: readonly Stack[]): readonly Stack[] {
    if (this.ranges.length === 0) return stacks;
    const isKept = ({ separator, lastPlace }: Page) =>
      lastPlace >= this.#endOfLastFrom(separator.place);
    return stacks.map((stack) => ({
      ...stack,
      runs: stack.runs.flatMap((run) => withPages(run, run.pages.filter(isKept))),
    }));
  }

  /** Whether a run may have records in a range. */
  touches({ pages }: Run): boolean {
    return this.ranges.length > 0 && pages.some((page) => this.#touchesPage(page));
  }

  /**
   * The run without its discarded records, or no run if nothing is left.
   *
   * @param copy writes the other records of some pages as new ones
   */
  async clean(run: Run, copy: (some: Run) => Promise<Page[]>): Promise<Run[]> {
    if (!this.touches(run)) return [run];
    const { pages } = run;
    const following: Page[][] = [];
    for (let end = pages.length; end > 0;) {
      let start = end - 1;
      const isTouched = this.#touchesPage(pages[start] as Page);
      // The separator of a copy has no key, so the page before it must end at a lower place.
      while (isTouched && pages[start - 1]?.lastPlace === pages[start]?.separator.place) start--;
      const some = pages.slice(start, end);
      following.push(isTouched ? await copy({ ...run, pages: some }) : some);
      end = start;
    }
    return withPages(run, following.reverse().flat());
  }

  /** A cursor that passes over the discarded records of another. */
  skipping(cursor: Cursor): Cursor {
    if (this.ranges.length === 0) return cursor;
    const { record } = cursor;
    const next = () => {
      for (;;) {
        const step = cursor.next();
        if (step !== 'record' || record.place >= this.#endOfLastFrom(record.place)) return step;
      }
    };
    return { record, next };
  }

  #touchesPage({ separator, lastPlace }: Page): boolean {
    return separator.place < this.#endOfLastFrom(lastPlace);
  }

  /** The end of the last range that does not begin after a place. */
  #endOfLastFrom(place: number): number {
    const ranges = this.ranges;
    let low = 0;
    let high = ranges.length;
    while (low < high) {
      const middle = (low + high) >> 1;
      if ((ranges[middle] as PlaceRange)[0] <= place) low = middle + 1;
      else high = middle;
    }
    return ranges[low - 1]?.[1] ?? -Infinity;
  }
}

/** A run that shares its pages with other stacks keeps its bounds, and its share of their size. */
function withPages(run: Run, pages: readonly Page[]): Run[] {
  if (pages.length === 0) return [];
  if (pages.length === run.pages.length && pages.every((page, i) => page === run.pages[i])) {
    return [run];
  }
  const { bytes, records, tombstones } = runOf(pages);
  const share = (amount: number) => Math.ceil((amount * run.bytes) / bytesOf(run.pages));
  return [{ ...run, pages, bytes: share(bytes), records: share(records), tombstones }];
}
