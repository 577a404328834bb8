/** Limits of a search. By default all matches count. */
export interface SearchLimits {
  /** Number of matches to skip. */
  readonly skip?: number;
  /** The largest number of matches. */
  readonly limit?: number;
  /** Stops the search after this many elements. */
  readonly lookedAtMax?: number;
}

/**
 * Collects the positions of matching elements. The list reports them run by run, from the first run
 * on or backwards from the last.
 */
export class PositionSearch {
  readonly found: number[] = [];
  private readonly size: number;
  private readonly isBackwards: boolean;
  private readonly limits: Required<SearchLimits>;
  private skipped = 0;

  constructor(
    size: number,
    isBackwards: boolean,
    { skip = 0, limit = Infinity, lookedAtMax = Infinity }: SearchLimits,
  ) {
    this.size = size;
    this.isBackwards = isBackwards;
    this.limits = { skip, limit, lookedAtMax };
  }

  get lookedAtMax(): number {
    return this.limits.lookedAtMax;
  }

  /**
   * Takes the matches of the next run as ascending offsets from the run's position. Returns false
   * when the search is complete.
   */
  take(position: number, offsets: readonly number[]): boolean {
    const { size, isBackwards, found } = this;
    const { skip, limit, lookedAtMax } = this.limits;
    for (let i = 0; i < offsets.length; i++) {
      const offset = offsets[isBackwards ? offsets.length - 1 - i : i] as number;
      const at = position + offset;
      if ((isBackwards ? size - 1 - at : at) >= lookedAtMax) return false;
      if (this.skipped++ < skip) continue;
      found.push(at);
      if (found.length >= limit) return false;
    }
    return true;
  }
}
