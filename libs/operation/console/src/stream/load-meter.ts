import type { LoadPoint } from '../browser/console-data.ts';
import { HistogramChange } from './histogram-change.ts';
import type { Histogram, LoadCounters } from './load-counters.ts';

interface Look {
  readonly atMs: number;
  readonly reads: readonly number[];
  readonly writes: readonly number[];
  readonly others: readonly number[];
  readonly disk: readonly number[];
  readonly bytesIn: number;
  readonly bytesOut: number;
}

/** Turns counters into the load between two looks at them. */
export class LoadMeter {
  #last: Look | null = null;

  /** Null at the first look. */
  look(atMs: number, counters: LoadCounters): LoadPoint | null {
    const last = this.#last;
    this.#last = {
      atMs,
      reads: copy(counters.readSeconds),
      writes: copy(counters.writeSeconds),
      others: copy(counters.otherSeconds),
      disk: copy(counters.diskSeconds),
      bytesIn: counters.bytesIn,
      bytesOut: counters.bytesOut,
    };
    if (last === null || atMs <= last.atMs) return null;
    const perSecond = (count: number): number =>
      Math.round((Math.max(0, count) * 1000) / (atMs - last.atMs));
    const reads = new HistogramChange(counters.readSeconds, last.reads);
    const writes = new HistogramChange(counters.writeSeconds, last.writes);
    const others = new HistogramChange(counters.otherSeconds, last.others);
    const disk = new HistogramChange(counters.diskSeconds, last.disk);
    return {
      atMs,
      reads: perSecond(reads.count),
      writes: perSecond(writes.count),
      others: perSecond(others.count),
      readMs: reads.percentiles,
      writeMs: writes.percentiles,
      diskMs: disk.percentiles?.p99 ?? null,
      bytesIn: perSecond(counters.bytesIn - last.bytesIn),
      bytesOut: perSecond(counters.bytesOut - last.bytesOut),
      keys: counters.keys,
      memoryBytes: counters.memoryBytes,
    };
  }
}

const copy = ({ counts }: Histogram): readonly number[] => Array.from(counts);
