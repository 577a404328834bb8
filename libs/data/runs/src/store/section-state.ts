import { indexOf } from '../format/separator.ts';
import type { Page } from '../format/page.ts';
import { bytesOf, noStacks, rangeOf } from '../format/stack.ts';
import type { Stack } from '../format/stack.ts';
import { Memtable } from '../memtable/memtable.ts';
import { RunCursor, ScanFeed } from '../reading/run-cursor.ts';
import type { ReadMode } from '../reading/page-reader.ts';
import type { Outcome } from '../reading/run-lookup.ts';
import { Merger } from '../records/merger.ts';
import { compare, positionOf } from '../records/record-view.ts';
import type {
  Position,
  RecordView,
  CommandCapacity,
  StoredRecord,
} from '../records/record-view.ts';
import type { PlaceRange } from '../writing/discarded-ranges.ts';
import type { StoreCore } from './store-core.ts';

const gapsMax = 4;

interface Gap {
  readonly from: Position;
  to: Position;
}

/**
 * Remembers a few ranges `[from, to)` in which scans have found nothing but tombstones. Without
 * them, each scan from the front of a queue would walk over all deletions since the last merge.
 */
class Gaps {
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

/** Fewer tombstones cost less to pass than to remember. */
const gapTombstonesMin = 16;

/** The content of a section, from the newest layer to the oldest. */
export class SectionState {
  active: Memtable;
  /** The changes before the open cut. It is empty between cuts. */
  frozen: Memtable;
  /** The ranges that were discarded since the last cut began, and those of the open cut. */
  discards: PlaceRange[] = [];
  frozenDiscards: readonly PlaceRange[] = [];
  stacks = noStacks;
  isDropped = false;
  readonly #core: StoreCore;
  readonly #gaps = new Gaps();

  constructor(core: StoreCore) {
    this.#core = core;
    this.active = new Memtable(core.memory);
    this.frozen = new Memtable(core.memory);
  }

  put(
    memtable: Memtable,
    place: number,
    key: string,
    length: number,
    formerBytes = 0,
  ): CommandCapacity {
    const { probe, view, counters } = this.#core;
    const target = probe.at(place, key);
    memtable.put(target, length, view, formerBytes);
    this.#gaps.fill(target);
    counters.bytesChanged += key.length + length;
    return view;
  }

  delete(memtable: Memtable, place: number, key: string, formerBytes = 0): void {
    memtable.delete(this.#core.probe.at(place, key), formerBytes);
    this.#core.counters.bytesChanged += key.length;
  }

  find(target: Position, view: RecordView, mode: ReadMode): Outcome {
    if (this.active.find(target, view) || this.frozen.find(target, view)) return 'found';
    return this.#core.lookup.find(this.stacks, target, view, mode);
  }

  /** Returns false if the scan has stalled. `from` must stay as it is. */
  scan(
    from: Position,
    mode: ReadMode,
    visit: (record: StoredRecord) => boolean,
    endPlace: number,
  ): boolean {
    const { stacks } = this;
    const start = this.#gaps.skip(from);
    // The tombstones before the first live record, or -1 behind it.
    let passed = 0;
    let passedPlace = 0;
    let passedKey = '';
    const noteGap = (min: number) => {
      if (passed >= min) this.#gaps.add(from, positionOf(passedPlace, `${passedKey}\0`));
      passed = -1;
    };
    for (let index = indexOf(stacks, start), isFirst = true; index < stacks.length; index++) {
      const [separator, to] = rangeOf(stacks, index);
      const first = isFirst ? start : separator;
      if (first.place >= endPlace) break;
      const records = this.#merger(stacks[index] as Stack, first, to, mode, endPlace);
      isFirst = false;
      for (let step = records.next(); step !== 'end'; step = records.next()) {
        if (step === 'stalled') {
          // The retry must get further than this attempt, however small the cache is.
          noteGap(1);
          return false;
        }
        const { record } = records;
        if (record.place >= endPlace) break;
        if (!record.isTombstone) {
          if (passed >= 0) noteGap(gapTombstonesMin);
          if (!visit(record)) return true;
        } else if (passed >= 0 && record.keyLength < 2 ** 20) {
          passed++;
          passedPlace = record.place;
          passedKey = record.key;
        }
      }
    }
    noteGap(gapTombstonesMin);
    return true;
  }

  /** The size of the pages that lie within a range of places. */
  bytesWithin([from, to]: PlaceRange): number {
    const { stacks } = this;
    const [first, last] = [from, to].map((place) => indexOf(stacks, positionOf(place, '')));
    const runs = stacks.slice(first, (last as number) + 1).flatMap((stack) => stack.runs);
    const isWithin = (page: Page) => page.separator.place >= from && page.lastPlace < to;
    return bytesOf(runs.flatMap(({ pages }) => pages.filter(isWithin)));
  }

  freeze(): void {
    const formerActive = this.active;
    this.active = this.frozen;
    this.frozen = formerActive;
    this.frozenDiscards = this.discards;
    this.discards = [];
  }

  /** Undoes `freeze`. It costs as much as the writes since then. */
  thaw(): void {
    this.discards = this.discards.concat(this.frozenDiscards);
    if (this.frozen.isEmpty) return;
    this.frozen.absorb(this.active);
    this.active.release();
    const formerActive = this.active;
    this.active = this.frozen;
    this.frozen = formerActive;
  }

  #merger(
    stack: Stack,
    from: Position,
    to: Position | null,
    mode: ReadMode,
    endPlace: number,
  ): Merger {
    const { reader } = this.#core;
    const memtables = [this.active, this.frozen].filter(({ isEmpty }) => !isEmpty);
    return new Merger([
      ...memtables.map((memtable) => memtable.cursor(from, to)),
      ...stack.runs.map((run) => new RunCursor(run, from, new ScanFeed(reader, mode), endPlace)),
    ]);
  }
}
