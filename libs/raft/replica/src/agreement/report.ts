import type { StateDigest } from '../state/store.ts';

export interface Digests {
  /** Null if the state cannot be read or encoded. */
  readonly state: StateDigest | null;
  readonly results: number | null;
  readonly costMs: number;
}

/** What each member tells its leader again and again, so that a lost message does no harm. */
export interface Report {
  readonly session: string;
  /** The newest version of the machine that its program has. */
  readonly version: number;
  readonly digestFormat: number;
  /** Whether its release can read a log that records directories. It is missing before 1.3. */
  readonly knowsDirectories?: boolean;
  readonly appliedIndex: number;
  /** The last comparison that it has begun, and its digests when they are ready. */
  readonly round: string | null;
  readonly digests: Digests | null;
}

/** By node id. */
export type Reports = ReadonlyMap<string, Report>;
