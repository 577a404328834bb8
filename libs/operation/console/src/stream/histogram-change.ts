import type { Percentiles } from '../browser/console-data.ts';
import type { Histogram } from './load-counters.ts';

/** What a histogram counted between two looks at it. */
export class HistogramChange {
  readonly count: number;
  readonly #bounds: ArrayLike<number>;
  readonly #counts: readonly number[];

  /** @param before the counts at the first look */
  constructor({ bounds, counts }: Histogram, before: ArrayLike<number>) {
    this.#bounds = bounds;
    this.#counts = Array.from(counts, (now, i) => Math.max(0, now - (before[i] ?? 0)));
    this.count = this.#counts.reduce((sum, one) => sum + one, 0);
  }

  /** In milliseconds. Null if nothing was counted. */
  get percentiles(): Percentiles | null {
    if (this.count === 0) return null;
    return { p50: this.#percentileMs(0.5), p99: this.#percentileMs(0.99) };
  }

  /** Assumes that the values within a bucket are spread evenly. */
  #percentileMs(share: number): number {
    const wanted = share * this.count;
    let below = 0;
    for (const [i, inBucket] of this.#counts.entries()) {
      if (below + inBucket < wanted || inBucket === 0) {
        below += inBucket;
        continue;
      }
      const from = this.#bounds[i - 1] ?? 0;
      const to = this.#bounds[i] ?? from;
      return thousandths(1000 * (from + (to - from) * ((wanted - below) / inBucket)));
    }
    return thousandths(1000 * (this.#bounds[this.#bounds.length - 1] ?? 0));
  }
}

const thousandths = (value: number): number => Math.round(value * 1000) / 1000;
