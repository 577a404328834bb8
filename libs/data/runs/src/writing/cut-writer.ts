import type { Page } from '../format/page.ts';
import { indexOf } from '../format/separator.ts';
import { bytesOf, firstPlaceOf, lastPlaceOf, rangeOf, runOf } from '../format/stack.ts';
import type { Extent, Run, Stack } from '../format/stack.ts';
import { Summary } from '../format/summary.ts';
import type { Memtable } from '../memtable/memtable.ts';
import type { PageLocation } from '../ports.ts';
import { allocate } from '../records/bytes.ts';
import type { Latin1Buffer } from '../records/bytes.ts';
import type { Cursor } from '../records/merger.ts';
import { RecordView } from '../records/record-view.ts';
import type { Position } from '../records/record-view.ts';
import type { Counters } from '../statistics.ts';
import { DiscardedRanges } from './discarded-ranges.ts';
import type { PlaceRange } from './discarded-ranges.ts';
import { chooseDepths } from './merge-policy.ts';
import type { Demand } from './merge-policy.ts';
import { RunMerger } from './run-merger.ts';
import type { Merge, MergeHost } from './run-merger.ts';
import { splitRun, tidy } from './stack-layout.ts';

/** About what a record takes in a page beside its key and value. */
const recordOverheadBytes = 9;

/** A section at the moment of a cut. */
export interface FrozenSection {
  readonly stacks: readonly Stack[];
  readonly frozen: Memtable;
  readonly frozenDiscards: readonly PlaceRange[];
}

export interface MeasuredMerge extends Merge {
  /** The key and value of the largest flushed record. */
  readonly largestChangeBytes: number;
}

export interface CutWriterOptions extends MergeHost {
  readonly counters: Counters;
  readonly locate: (page: Page) => PageLocation | null;
  /** See `Compactor`. */
  readonly compactor: {
    merge(merge: MeasuredMerge, host: CutWriterOptions): Promise<Page[] | null>;
  } | null;
}

/** The records of a memtable for one stack. */
type Flushed = Record<keyof Extent | 'largestBytes', number>;

/** The work on one stack. */
interface Job extends Demand {
  readonly separator: Position;
  readonly flushed: Flushed;
  readonly memtable: Memtable;
  readonly range: [Position, Position | null];
  readonly discarded: DiscardedRanges;
  /** How many runs are merged with the flushed records. */
  depth: number;
  result: readonly Stack[];
}

/** Writes the pages of one cut. It changes nothing that the store reads. */
export class CutWriter {
  readonly #options: CutWriterOptions;
  readonly #merger: RunMerger;
  /** The bytes since the last `separate`. */
  #fileBytes = 0;

  constructor(options: CutWriterOptions) {
    this.#options = options;
    this.#merger = new RunMerger(options);
  }

  /** Flushes and merges, and returns the new stacks of each section. */
  async write(
    sections: ReadonlyMap<string, FrozenSection>,
  ): Promise<Map<string, readonly Stack[]>> {
    const { limits } = this.#options;
    const plans = new Map<string, Job[]>();
    for (const [name, section] of sections) plans.set(name, await this.#plan(section));
    const jobs = [...plans.values()].flat();
    chooseDepths(jobs, limits).forEach((depth, index) => ((jobs[index] as Job).depth = depth));

    const busy = jobs
      .filter(
        ({ depth, flushed, runs, discarded }) =>
          depth > 0 || flushed.records > 0 || runs.some((run) => discarded.touches(run)),
      )
      .sort((a, b) => lifetimeOf(a) - lifetimeOf(b));
    let leftBytes = busy.reduce((sum, job) => sum + inputBytesOf(job), 0);
    let lifetime = 0;
    for (const job of busy) {
      // Each lowest run dies on its own, while the upper runs of one cut die at about one time.
      if (isWhole(job) || lifetimeOf(job) !== lifetime) await this.#separate(leftBytes);
      lifetime = lifetimeOf(job);
      leftBytes -= inputBytesOf(job);
      job.result = await this.#merge(job);
    }
    const stacksOf = (plan: Job[]) =>
      tidy(
        plan.flatMap(({ result }) => result),
        limits,
      );
    return new Map(plans.entries().map(([name, plan]) => [name, stacksOf(plan)]));
  }

  /** Copies pages. It verifies them, because the sink gives them a new checksum. */
  async rewrite(pages: readonly Page[]): Promise<void> {
    const { read, pace } = this.#options;
    await this.#separate(bytesOf(pages));
    let buffer = allocate(0);
    for (const page of pages) {
      if (buffer.length < page.bytes) buffer = allocate(page.bytes);
      const bytes = buffer.subarray(0, page.bytes);
      await read(page, 0, bytes);
      const summary = new Summary(page, bytes.subarray(page.summaryAt) as Latin1Buffer);
      for (let block = 0, at = 0; block < page.blocks; block++) {
        at = summary.verify(block, bytes, at);
        if (block % 32 === 31 && pace.over) await pace.yield();
      }
      await this.#merger.output.put(page, bytes);
    }
  }

  async #plan(section: FrozenSection): Promise<Job[]> {
    const { pace, check } = this.#options;
    const memtable = section.frozen;
    const discarded = new DiscardedRanges(section.frozenDiscards);
    const stacks = discarded.trim(section.stacks);
    const dead = deadBytesOf(stacks, memtable);
    const jobs: Job[] = [];
    for (const [index, stack] of stacks.entries()) {
      check();
      const range = rangeOf(stacks, index);
      const cursor = discarded.skipping(memtable.cursor(...range));
      const flushed = { bytes: 0, records: 0, tombstones: 0, largestBytes: 0 };
      while (measure(cursor, flushed)) {
        if (pace.over) await pace.yield();
        check();
      }
      const planned = { ...stack, deadBytes: dead[index] as number };
      jobs.push({ ...planned, memtable, range, discarded, flushed, depth: 0, result: [planned] });
      if (pace.over) await pace.yield();
    }
    return jobs;
  }

  async #merge(job: Job): Promise<Stack[]> {
    const { separator, runs, depth, memtable, range, discarded } = job;
    const { limits, counters, compactor, check } = this.#options;
    const older: Run[] = [];
    for (const run of runs.slice(depth)) {
      older.push(...(await discarded.clean(run, (some) => this.#merger.copy(some, discarded))));
    }
    check();
    const merge: MeasuredMerge = {
      changes: () => discarded.skipping(memtable.cursor(...range)),
      largestChangeBytes: job.flushed.largestBytes,
      runs: runs.slice(0, depth),
      from: range[0],
      discarded,
      older: [Math.min(...older.map(firstPlaceOf)), Math.max(...older.map(lastPlaceOf))],
    };
    const pages =
      (await compactor?.merge(merge, this.#options)) ?? (await this.#merger.merge(merge));
    if (depth > 0) counters.merges++;
    this.#fileBytes += bytesOf(pages);
    if (older.length === 0) return splitRun(separator, pages, limits);
    const removedBytes = depth === 0 ? 0 : Math.max(0, inputBytesOf(job) - bytesOf(pages));
    const deadBytes = Math.max(0, job.deadBytes - removedBytes);
    return [{ separator, runs: pages.length === 0 ? older : [runOf(pages), ...older], deadBytes }];
  }

  async #separate(followingBytes: number): Promise<void> {
    const { limits, sink } = this.#options;
    if (Math.min(this.#fileBytes, followingBytes) < Math.max(limits.fileBytesMin, 1)) return;
    this.#fileBytes = 0;
    await sink.separate?.();
  }
}

/** The dead bytes of each stack, once a memtable is flushed. */
function deadBytesOf(stacks: readonly Stack[], memtable: Memtable): number[] {
  const dead = stacks.map(({ deadBytes = 0 }) => deadBytes);
  const position = new RecordView();
  memtable.forEachHidden((place, bytes) => {
    position.place = place;
    const index = indexOf(stacks, position);
    dead[index] = (dead[index] as number) + bytes;
  });
  return dead;
}

/** Adds some records to an extent, and tells whether more may follow. */
function measure(cursor: Cursor, extent: Flushed): boolean {
  const { record } = cursor;
  for (let count = 0; count < 1024; count++) {
    if (cursor.next() === 'end') return false;
    extent.bytes += recordOverheadBytes + record.to - record.keyFrom;
    extent.largestBytes = Math.max(extent.largestBytes, record.to - record.keyFrom);
    extent.records++;
    if (record.isTombstone) extent.tombstones++;
  }
  return true;
}

function isWhole({ depth, runs }: Job): boolean {
  return depth === runs.length;
}

/** A flush is merged soon, a merge of upper runs later, and a lowest run last. */
function lifetimeOf(job: Job): number {
  return isWhole(job) ? 2 : Math.min(job.depth, 1);
}

function inputBytesOf({ flushed, runs, depth }: Job): number {
  return flushed.bytes + bytesOf(runs.slice(0, depth));
}
