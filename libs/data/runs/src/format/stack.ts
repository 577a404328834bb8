import { beforeAll } from '../records/record-view.ts';
import type { Position } from '../records/record-view.ts';
import type { Page } from './page.ts';

/** An amount of records. */
export interface Extent {
  readonly bytes: number;
  /** Records and tombstones. */
  readonly records: number;
  readonly tombstones: number;
}

/** Records in order, in at least one page. */
export interface Run extends Extent {
  readonly pages: readonly Page[];
  /**
   * A run of a bulk load may share pages with runs of other stacks. Only the records in
   * `[from, to)` then belong to it, and its extent is an estimate.
   */
  readonly from: Position | null;
  readonly to: Position | null;
}

/**
 * The runs for the positions from a separator up to the next stack's. The first stack has no start.
 */
export interface Stack {
  readonly separator: Position;
  /** From the newest to the oldest. The oldest has no tombstones. */
  readonly runs: readonly Run[];
  /** About the size of the records that newer ones hide, as far as their writers have told. */
  readonly deadBytes?: number;
}

/** The stacks of a section without stored records. */
export const noStacks: readonly Stack[] = [{ separator: beforeAll, runs: [] }];

export function bytesOf(extents: readonly Extent[]): number {
  return extents.reduce((sum, { bytes }) => sum + bytes, 0);
}

export function runOf(pages: readonly Page[]): Run {
  return {
    pages,
    bytes: bytesOf(pages),
    records: pages.reduce((sum, { records }) => sum + records, 0),
    tombstones: pages.reduce((sum, { tombstones }) => sum + tombstones, 0),
    from: null,
    to: null,
  };
}

export function firstPlaceOf(run: Run): number {
  return (run.pages[0] as Page).separator.place;
}

export function lastPlaceOf(run: Run): number {
  return (run.pages.at(-1) as Page).lastPlace;
}

/** The range of the stack with this index. */
export function rangeOf(stacks: readonly Stack[], index: number): [Position, Position | null] {
  const from = index === 0 ? beforeAll : (stacks[index] as Stack).separator;
  return [from, stacks[index + 1]?.separator ?? null];
}
