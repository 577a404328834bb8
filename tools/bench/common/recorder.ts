import { createHistogram } from 'node:perf_hooks';
import { sum } from './statistics.ts';

/** The rate is sampled this often, as redis-benchmark does. */
export const samplesPerSecond = 4;

export interface Figures {
  count: number;
  rate: number;
  p50Ms: number;
  p99Ms: number;
  p999Ms: number;
  /** The rate in each whole sample. */
  samples: number[];
}

/** Collects the figures of a load, from its construction on. */
export class Recorder {
  #beginMs = performance.now();
  #histogram = createHistogram();
  #counts: number[] = [];
  #count = 0;

  /** Notes that `count` requests, which were sent together, are answered now. */
  record(sentAtMs: number, count = 1) {
    const nowMs = performance.now();
    this.#histogram.record(Math.max(1, Math.round((nowMs - sentAtMs) * 1000)));
    const sample = Math.floor(((nowMs - this.#beginMs) * samplesPerSecond) / 1000);
    while (this.#counts.length <= sample) this.#counts.push(0);
    this.#counts[sample] = (this.#counts[sample] ?? 0) + count;
    this.#count += count;
  }

  figures(): Figures {
    const ms = (percentile: number) => this.#histogram.percentile(percentile) / 1000;
    return {
      count: this.#count,
      rate: (1000 * this.#count) / (performance.now() - this.#beginMs),
      p50Ms: ms(50),
      p99Ms: ms(99),
      p999Ms: ms(99.9),
      samples: this.#counts.slice(0, -1).map((count) => count * samplesPerSecond),
    };
  }
}

/** The figures of loads that followed each other. Each latency is the highest of theirs. */
export function combine(runs: Figures[]): Figures {
  const count = sum(runs.map((run) => run.count));
  const highest = (figure: 'p50Ms' | 'p99Ms' | 'p999Ms') =>
    Math.max(...runs.map((run) => run[figure]));
  return {
    count,
    rate: count / sum(runs.map((run) => run.count / run.rate)),
    p50Ms: highest('p50Ms'),
    p99Ms: highest('p99Ms'),
    p999Ms: highest('p999Ms'),
    samples: runs.flatMap((run) => run.samples),
  };
}
