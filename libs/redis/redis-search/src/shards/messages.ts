// What a client's process asks its proxies. Releases must agree on these, so add and never change.
import type { TermStatistics } from '@kiwi/search';
import type { SlotRanges } from '@kiwi/sharding';
import type { StoredIndex } from '@kiwi/state-machine';
import type { QueryRequest } from '../corpus/corpus.ts';

/** Tells the definitions of an index apart. */
export interface IndexStamp {
  readonly name: string;
  readonly serial: number;
  /** It counts the synonyms too, so that each change of them gives another stamp. */
  readonly centres: number;
}

export function stampOf({ name, serial, centres, synonyms }: StoredIndex): IndexStamp {
  return { name, serial, centres: centres.length + (synonyms?.length ?? 0) };
}

/** Work on the documents of some slots. */
export type Job =
  | { readonly type: 'statistics'; readonly query: QueryRequest }
  | { readonly type: 'topScore'; readonly query: QueryRequest; readonly sums: TermStatistics }
  | { readonly type: 'results'; readonly query: QueryRequest; readonly sums: TermStatistics | null }
  /** The same in a shard that has all slots. Any other covers none. */
  | { readonly type: 'onlyResult'; readonly query: QueryRequest }
  | { readonly type: 'figures'; readonly mayWait: boolean }
  | { readonly type: 'tagValues'; readonly field: number };

export interface AboutIndex {
  readonly index: IndexStamp;
  /** A version of the catalog that has this index. A shard with an earlier copy waits for it. */
  readonly version: number;
}

export type Message =
  /** For shard 0. The answer is a `StoredCatalog`, or null if it still has this version. */
  | { readonly type: 'catalog'; readonly version: number }
  /** For shard 0. The answer is a `CatalogOutcome`. */
  | { readonly type: 'change'; readonly frame: readonly string[] }
  /** The answer is a `Part`. */
  | (AboutIndex & { readonly type: 'job'; readonly job: Job; readonly wanted: SlotRanges })
  /** The answer is a `DocumentPage`, or null if the shard lacks the slot of this cursor of SCAN. */
  | (AboutIndex & { readonly type: 'documents'; readonly cursor: number });

/** What a cursor tells the process that has one of its leases. */
export type LeaseMessage =
  /** The answer has the cells of the first keys, or is the line of an error. */
  | { readonly type: 'load'; readonly id: number; readonly keys: readonly string[] }
  /** The cursor has read these keys. */
  | { readonly type: 'renew'; readonly id: number; readonly keys: readonly string[] }
  | { readonly type: 'end'; readonly id: number };

/** The result of a job for those of the wanted slots that the shard had. It is null for none. */
export interface Part<T = unknown> {
  readonly covered: SlotRanges;
  readonly result: T | null;
}

export interface DocumentPage {
  readonly keys: readonly string[];
  /** It is 0 behind the last slot. */
  readonly next: number;
}
