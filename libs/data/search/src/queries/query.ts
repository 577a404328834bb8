import type { ReadonlyValue, Steps } from '@kiwi/keyspace';
import type { ReplySink } from '@kiwi/resp-protocol';
import type { IndexView } from '../index/index-view.ts';
import type { TermStatistics, Tracer } from '../selection/selection.ts';
import type { TopScoreRound } from '../selection/top-score.ts';

export type QueryKind = 'search' | 'aggregate' | 'hybrid';

/**
 * A parsed FT.SEARCH, FT.AGGREGATE or FT.HYBRID. It never changes, so each stage may run any number
 * of times, and may be abandoned at any step. Each may throw a `CommandError`.
 */
export interface Query {
  /** TIMEOUT in milliseconds, or null. 0 means that the client sets no limit. */
  readonly timeoutMs: number | null;
  readonly dialect: number;
  /** WITHCURSOR, or null. */
  readonly cursor: CursorOptions | null;
  /** Whether scores depend on the documents of other shards. */
  readonly needsStatistics: boolean;
  /** The first round with shards. `sumOfStatistics` adds the results up. */
  statistics(shard: ShardContent): Steps<TermStatistics>;
  /** A second round that completes the sums, if the scorer needs one. */
  readonly topScoreRound: TopScoreRound | null;
  /** @param statistics the sums of all shards, or null if this shard is the only one */
  partial(shard: ShardContent, statistics: TermStatistics | null): Steps<ShardResult>;
  /** Uses up the results of all shards, which may come in any order. */
  finish(results: readonly ShardResult[], host?: FinishingHost): Steps<Answer>;
}

export interface CursorOptions {
  /** COUNT: the rows of a page, unless FT.CURSOR READ names another number. */
  readonly count: number;
  /** MAXIDLE in milliseconds, or null. */
  readonly idleMs: number | null;
}

/** The node that runs a stage. */
export interface Host {
  /**
   * Hears how much memory the stage holds in all, whenever that has grown by a mebibyte. It throws
   * if the node cannot spare as much.
   */
  readonly hold?: (bytes: number) => void;
  /** Whether the result is for a cursor. Then only `hold` limits its rows and their memory. */
  readonly isPaged?: boolean;
}

export interface FinishingHost extends Host {
  /** How long the command has taken, which FT.HYBRID reports. */
  readonly elapsedMs?: number;
}

/** The documents of one moment. */
export interface ShardValues extends Host {
  /** The value that a key of the view had at the pin. It is valid until the next call or pause. */
  readonly valueOf: (key: string) => ReadonlyValue;
  /** Announces up to 128 keys for `valueOf`, so that their values can come from disk meanwhile. */
  readonly prefetch?: ((keys: readonly string[]) => Steps) | undefined;
}

/** What a query reads in one shard. */
export interface ShardContent extends ShardValues {
  readonly view: IndexView;
  readonly tracer?: Tracer;
  /** Whether `finish` gets no other result. Then the query loads only what it will return. */
  readonly isAlone?: boolean;
  /** Keeps these documents readable after the query. Without it, a cursor loads all at once. */
  readonly lease?: ((keys: readonly string[], load: CellLoader) => Steps<Lease>) | undefined;
}

/** Names the documents that a shard keeps for a cursor. The node may add plain data to it. */
export interface Lease {
  readonly id: number;
}

/** The cells that a row has lacked, as plain data, and their memory. */
export type LoadedRow = readonly [cells: readonly unknown[], bytes: number];

/** Gives the missing cells for the first of these keys: one at least, and about 1 MiB at most. */
export type CellLoader = (keys: readonly string[], values: ShardValues) => Steps<LoadedRow[]>;

/** What the loaders have given for `Answer.deferredKeys`, in the same order. */
export type LoadedCells = ReadonlyMap<number, readonly LoadedRow[]>;

/**
 * What one shard contributes. Only the query knows its form. It consists of arrays, plain objects,
 * Maps, byte strings, booleans, null, and numbers, which may be infinite, NaN or -0.
 */
export type ShardResult = object;

/** A result. It refers to no view and no value, so a cursor can keep it. */
export interface Answer {
  readonly rowCount: number;
  /** An estimate of its memory, which is also roughly the most that its reply takes. */
  readonly bytes: number;
  /**
   * Writes one reply, with the rows from `start` to before `end`, which are all by default. For a
   * cursor, the caller writes `array(2)` before it and the cursor's number after it.
   */
  write(reply: ReplySink, start?: number, end?: number, loaded?: LoadedCells): Steps;
  /** The keys among these rows that must be loaded for `write`, by the id of their lease. */
  deferredKeys?(start: number, end: number): Steps<Map<number, string[]>>;
}
