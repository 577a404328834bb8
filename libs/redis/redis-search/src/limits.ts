const mebibyte = 1024 * 1024;

/** The limits of one node. The engine has those of definitions, queries and results. */
export const serverLimits = {
  /** The queries that may be halfway at the same time. Further ones wait for their turn. */
  runningQueries: 16,
  /** A query starts again this often, if it loses its snapshot or its build of the index. */
  slicedAttempts: 2,
  /** How long all else may wait for its last attempt, or for the queries of one log entry. */
  unpausedMs: 250,
  /** The same in steps, for a clock that stands still while code runs. */
  unpausedSteps: 200_000,
  /** A query in MULTI gets this much, whatever the others of its entry have used. */
  unpausedMsMin: 5,
  /** A query in MULTI finishes a backfill itself if database 0 has no more keys than this. */
  keysBuiltInMulti: 2_048,
  /** A query ends after this time if its client has ended its side, and sent nothing after it. */
  leftClientMs: 1_000,
  /** With more changed keys, an index forgets them and begins a new backfill. */
  notedKeys: 8_000_000,
  /** What the shards may send for one round of a query. */
  travellingBytes: 128 * mebibyte,
  cursors: 1_024,
  /** An unread cursor ends after this time, or after a shorter MAXIDLE. */
  cursorIdleMs: 300_000,
} as const;
