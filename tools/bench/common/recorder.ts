import { build } from 'hdr-histogram-js';
import { sum } from './statistics.ts';

/** The rate is sampled this often, as redis-benchmark does. */
export const samplesPerSecond = 4;

/** Collects the figures of a load, from its construction on. */
export class Recorder {
  #beginMs = performance.now();
  #histogram = build({ numberOfSignificantValueDigits: 3 });
  #counts = [];
  #count = 0;

  /** Notes that `count` requests, which were sent together, are answered now. */
  record(sentAtMs, count = 1) {
    const nowMs = performance.now();
    this.#histogram.recordValue(Math.max(1, Math.round((nowMs - sentAtMs) * 1000)));
    const sample = Math.floor(((nowMs - this.#beginMs) * samplesPerSecond) / 1000);
    while (this.#counts.length <= sample) this.#counts.push(0);
    this.#counts[sample] += count;
    this.#count += count;
  }

  /** The number of requests, their rate, their latencies, and the rate in each whole sample. */
  figures() {
    const ms = (percentile) => this.#histogram.getValueAtPercentile(percentile) / 1000;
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
export function combine(runs) {
  const count = sum(runs.map((run) => run.count));
  const highest = (figure) => Math.max(...runs.map((run) => run[figure]));
  return {
    count,
    rate: count / sum(runs.map((run) => run.count / run.rate)),
    p50Ms: highest('p50Ms'),
    p99Ms: highest('p99Ms'),
    p999Ms: highest('p999Ms'),
    samples: runs.flatMap((run) => run.samples),
  };
}
