/** Sizes and thresholds. A store can read what was written with any other limits. */
export interface RunLimits {
  /** The size of a block. Only a block with a single record is larger. */
  readonly blockBytes: number;
  /** A page accepts no further record beyond this size. No page is more than twice as large. */
  readonly pageBytes: number;
  /** A whole merge with more output splits its stack. */
  readonly stackBytes: number;
  /** So many runs of similar size are due for a merge. */
  readonly tierRuns: number;
  /** A stack is due for a whole merge when its upper runs reach this share of the lowest. */
  readonly upperShare: number;
  /** A cut never raises the runs of a stack above this number, whatever its budget. */
  readonly runsMax: number;
  /** The bytes that a cut may merge per byte that it flushes. */
  readonly mergeFactor: number;
  /** The bytes that every cut may merge in addition. */
  readonly mergeBytesMin: number;
  /** The read buffers of one merge, together. */
  readonly mergeBufferBytes: number;
  /** `separate` is called only with at least this much before it and after it. */
  readonly fileBytesMin: number;
  /** The longest read of a scan. */
  readonly readAheadBytes: number;
  /** The most that cached blocks take of `cacheBytesMax`. */
  readonly blockCacheBytes: number;
  /** The asynchronous reads in flight for lookups and scans. */
  readonly readsInFlight: number;
}

const kibibyte = 1024;
const mebibyte = 1024 * kibibyte;

const defaultLimits: RunLimits = {
  blockBytes: 4 * kibibyte,
  pageBytes: 2 * mebibyte,
  stackBytes: 64 * mebibyte,
  tierRuns: 4,
  upperShare: 0.45,
  runsMax: 12,
  mergeFactor: 8,
  mergeBytesMin: 8 * mebibyte,
  mergeBufferBytes: 3 * mebibyte,
  fileBytesMin: 4 * mebibyte,
  readAheadBytes: 128 * kibibyte,
  blockCacheBytes: 8 * mebibyte,
  readsInFlight: 16,
};

const lowest: Partial<RunLimits> = {
  tierRuns: 2,
  runsMax: 2,
  upperShare: 0.01,
  mergeFactor: 0,
  mergeBytesMin: 0,
  fileBytesMin: 0,
  blockCacheBytes: 0,
};

/** A longer page is stored in pieces of this size. */
export function pieceBytesOf({ pageBytes }: RunLimits): number {
  return Math.ceil(2 * pageBytes);
}

/** @throws RangeError if a limit is too low to work */
export function limitsWith(changes: Partial<RunLimits> = {}): RunLimits {
  const limits = { ...defaultLimits, ...changes };
  for (const name of Object.keys(defaultLimits) as (keyof RunLimits)[]) {
    const min = lowest[name] ?? 1;
    if (!(limits[name] >= min)) throw new RangeError(`The limit ${name} must be at least ${min}.`);
  }
  return limits;
}
