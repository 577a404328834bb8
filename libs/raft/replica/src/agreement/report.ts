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
  /** A leader of release 1.4 records no directories without it. */
  readonly knowsDirectories?: boolean;
  readonly appliedIndex: number;
  /** The last comparison that it has begun, and its digests when they are ready. */
  readonly round: string | null;
  readonly digests: Digests | null;
}

/** By node id. */
export type Reports = ReadonlyMap<string, Report>;
