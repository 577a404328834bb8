import { compare, positionOf } from '../records/record-view.ts';
import type { Position } from '../records/record-view.ts';

const gapsMax = 4;

interface Gap {
  readonly from: Position;
  to: Position;
}

/**
 * Remembers a few ranges `[from, to)` in which scans have found nothing but tombstones. Without
 * them, each scan from the front of a queue would walk over all deletions since the last merge.
 */
export class Gaps {
  /** The most recently used one is first. */
  #gaps: Gap[] = [];

  /** Where a scan from this position may begin. */
  skip(position: Position): Position {
    const gap = this.#gaps.find((candidate) => contains(candidate, position));
    if (gap === undefined) return position;
    if (gap !== this.#gaps[0]) this.#gaps = [gap, ...this.#gaps.filter((other) => other !== gap)];
    return gap.to;
  }

  /** Both positions must stay as they are. */
  add(from: Position, to: Position): void {
    const known = this.#gaps.find(
      (gap) => compare(gap.from, from) <= 0 && compare(from, gap.to) <= 0,
    );
    if (known === undefined) this.#gaps = [{ from, to }, ...this.#gaps.slice(0, gapsMax - 1)];
    else if (compare(to, known.to) > 0) known.to = to;
  }

  /** Call it for every put. */
  fill(position: Position): void {
    for (const gap of this.#gaps) {
      if (contains(gap, position)) gap.to = positionOf(position.place, position.key);
    }
  }
}

function contains(gap: Gap, position: Position): boolean {
  return compare(position, gap.to) < 0 && compare(gap.from, position) <= 0;
}
