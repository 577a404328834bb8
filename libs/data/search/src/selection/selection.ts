import type { ReadonlyValue, Steps } from '@kiwi/keyspace';
import type { SortKey } from '../documents/document.ts';
import type { ParsedQuery } from '../query/query-tree.ts';
import type { DocumentSet } from '../tables/document-set.ts';
import type { Clause } from './plan.ts';
import type { formulas } from './scorers.ts';

export type Scorer = keyof typeof formulas;

/** The order of hits. Ties always sort by ascending key. */
export type Order =
  /** The highest score first, and then the nearest by the KNN clause, if there is one. */
  | { readonly by: 'score' }
  | { readonly by: 'key' }
  /** By the position of any field. Documents without a value come last in both directions. */
  | { readonly by: 'field'; readonly field: number; readonly isDescending: boolean }
  /** By a `distanceName` of the query. Documents without that distance come last. */
  | { readonly by: 'distance'; readonly name: string; readonly isDescending: boolean };

/** Which documents a query wants, and in which order. It is plain data. */
export interface Selection {
  readonly query: ParsedQuery;
  /** INKEYS. */
  readonly keys: readonly string[] | null;
  /** Null if nobody needs scores, which are then 0. */
  readonly scorer: Scorer | null;
  /** BM25STD_TANH_FACTOR. */
  readonly tanhFactor?: number | undefined;
  /** Whether tags add nothing to scores, as in FT.HYBRID. */
  readonly areTagsFilters?: boolean;
  readonly order: Order;
  /** How many of the first hits are wanted: offset and count of LIMIT together, or Infinity. */
  readonly count: number;
}

/** What scores need to know of all documents. The figures of shards add up exactly. */
export interface TermStatistics {
  readonly documents: number;
  /** The words in all their text fields, with repeats. */
  readonly words: number;
  /** For each term of the query, how many documents have it. */
  readonly terms: readonly (readonly [term: string, documents: number])[];
  /** What a `TopScoreRound` has found. */
  readonly topScore?: number;
}

export interface Hit {
  readonly key: string;
  readonly score: number;
  /** The value of the field or the distance that the order names. Numbers may be infinite. */
  readonly sortKey: SortKey | null;
  /** In the order of `distanceNamesOf(query)`. Null if that clause does not match the document. */
  readonly distances: readonly (number | null)[];
}

/** The result of one shard, or of all. Callers may extend the hits with what they have loaded. */
export interface PartialResult<H extends Hit = Hit> {
  /** The number of matches. With KNN, it is at most the clause's count. */
  readonly total: number;
  /** In the selection's order. With KNN, a shard gives all its neighbours, as any may remain. */
  readonly hits: readonly H[];
}

/** Hears what a selection does, for FT.PROFILE. */
export interface Tracer {
  planned(query: ParsedQuery, root: Clause): void;
  /** Runs the steps that put the matches of a clause into an empty set. */
  matching(clause: Clause, steps: Steps, found: DocumentSet): Steps;
  /** A stage has ended, and leaves this many documents. */
  ended(stage: 'Index' | 'Vector Filter' | 'Scorer' | 'Sorter', count: number): void;
}

/** What a selection needs beside the index. */
export interface SelectionInputs {
  /** The sums of all shards. With null, the view's own figures count, which saves a round. */
  readonly statistics: TermStatistics | null;
  /**
   * The value of a key of the view, for the originals of vectors and for sorting by a field that
   * the index does not keep. It is that of the pin, and valid until the next call or pause.
   */
  readonly valueOf: (key: string) => ReadonlyValue;
  /** Brings values from the disk, so that `valueOf` need not wait for them. */
  readonly prefetch?: ((keys: readonly string[]) => Steps) | undefined;
  readonly tracer?: Tracer | undefined;
  /** Hears how many bytes the selection holds, as they grow. It may throw to end it. */
  readonly hold?: ((bytes: number) => void) | undefined;
}
