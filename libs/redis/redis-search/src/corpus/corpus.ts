import { CommandError } from '@kiwi/commands';
import type { Clock } from '@kiwi/kernel';
import { ProfiledQuery, queryOf } from '@kiwi/search';
import type { IndexDefinition, Query, QueryKind, ShardResult } from '@kiwi/search';
import type { CatalogOutcome, EncodedFrame, StoredCatalog, StoredIndex } from '@kiwi/state-machine';
import type { Call } from '../calls/call.ts';
import type { Task } from '../calls/task.ts';
import { definitionOf } from '../upkeep/definitions.ts';
import type { LiveIndex } from '../upkeep/live-index.ts';

/** The definitions at some moment during a call. */
export interface Catalog {
  readonly current: StoredCatalog;
  /** Returns the index with this name or alias. */
  find(name: string): StoredIndex | undefined;
}

/** The index that a call has named. */
export interface Target {
  /** The name or alias that the client has used. */
  readonly name: string;
  readonly stored: StoredIndex;
  readonly definition: IndexDefinition;
}

export function targetOf(stored: StoredIndex, name = stored.name): Target {
  return { name, stored, definition: definitionOf(stored) };
}

/** The name of a target means another definition by now. The command then begins again. */
export const indexChanged = new CommandError('TRYAGAIN The index was changed meanwhile');

/** What another process needs to parse the same query. */
export interface QueryRequest {
  readonly kind: QueryKind;
  readonly isProfiled?: boolean;
  /** The arguments behind the name of the index. */
  readonly args: readonly string[];
  /** Whether the result is for a cursor, which loads the documents later. */
  readonly takesLeases?: boolean;
}

export function requestedQuery(
  { definition }: Target,
  { kind, args, isProfiled }: QueryRequest,
  clock: Clock,
): Query {
  if (isProfiled !== true) return queryOf(kind, definition, args);
  return new ProfiledQuery(
    () => queryOf(kind, definition, args),
    () => clock.now(),
  );
}

/** What FT.INFO says about one shard. */
export interface IndexFigures {
  /** It is null unless the index is complete. */
  readonly documents: number | null;
  /** The keys whose values could not be indexed. */
  readonly failures: number;
  readonly lastFailure: LiveIndex['lastFailure'];
  readonly details?: (LiveIndex['work'] & LiveIndex['index']['sizes']) | null;
  readonly fieldFailures?: readonly number[] | null;
  readonly bytes: number;
  /** The share of the keys that the backfill has seen. */
  readonly progress: number;
  /** The error of a failed index, or null. */
  readonly fault: string | null;
}

/** Makes the frame of a change, which tells its outcome to the listener. */
export type FrameOf = (onOutcome: (outcome: CatalogOutcome) => void) => EncodedFrame;

/**
 * Where commands find definitions and documents: on this node, or in all shards. A call begins
 * with `catalog`. Lists have one item for each part of the keys. Any method may throw a
 * `CommandError`, and those with a target `indexChanged`.
 */
export interface Corpus {
  /** The result has every change that was acknowledged before the call. */
  catalog(call: Call): Task<Catalog>;
  change(call: Call, frameOf: FrameOf): Task<CatalogOutcome>;
  results(call: Call, target: Target, query: Query, request: QueryRequest): Task<ShardResult[]>;
  /** @param mayWait without it, an index that is not complete gives its figures and no error */
  figures(call: Call, target: Target, mayWait: boolean): Task<IndexFigures[]>;
  /** @param field the position of a TAG field */
  tagValues(call: Call, target: Target, field: number): Task<string[][]>;
  /** Deletes the keys that are documents of the index. It sets `isCommitted` and `hasDeleted`. */
  deleteDocuments(call: Call, target: Target): Task;
}
