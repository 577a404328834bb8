import type { Steps } from '@kiwi/keyspace';
import type { Vector } from '../documents/document.ts';

/** The documents that a query may find. They stay in the field until the query has ended. */
export interface VectorFilter {
  /** Their exact number. */
  readonly size: number;
  /** The number of all documents that the query sees, selected or not. */
  readonly among: number;
  has(document: number): boolean;
  /** Their numbers, in any order. The field asks only if they are few. */
  list(): ArrayLike<number>;
}

/** Gives the vectors that were added for a document. It throws if the document has changed. */
type LoadVectors = (document: number) => readonly Vector[];

export interface VectorQuery {
  readonly vector: Vector;
  readonly filter: VectorFilter;
  readonly load: LoadVectors;
  /** Brings originals from the disk, so that `load` need not wait for them. */
  readonly prefetch?: ((documents: readonly number[]) => Steps) | undefined;
}

export interface Neighbour {
  readonly document: number;
  /** The distance of the document's nearest vector. Only a vector that is not finite gives NaN. */
  readonly distance: number;
}

/** The vectors of one field of an index. Documents may come and go between the steps of a query. */
export interface VectorField {
  /** The number of vectors. */
  readonly size: number;
  /** The bytes of memory that the field holds. */
  readonly bytes: number;
  add(document: number, vectors: readonly Vector[]): void;
  /** Gives a document's space back at once. It does nothing if the document has no vector. */
  remove(document: number): void;
  /** The nearest `count` documents and all that tie with the last, nearest first. */
  nearest(query: VectorQuery, count: number): Steps<Neighbour[]>;
  /** The documents whose distance is at most `radius`, by ascending number. */
  within(query: VectorQuery, radius: number): Steps<Neighbour[]>;
  /** Whether the field has enough vectors for a centre, and would use one. */
  readonly wantsCentre: boolean;
  /** Whether so many vectors have changed since the last `hasMoved` that another is due. */
  readonly mayHaveMoved: boolean;
  /** Whether the mean of the vectors has moved so far that a new centre would pay. */
  hasMoved(): Steps<boolean>;
  /** Computes a centre for the log, as a byte string of four bytes for each dimension. */
  proposeCentre(): Steps<string>;
  /** Takes the logged centre. From the first step on, queries use it and help with the rest. */
  setCentre(centre: string): Steps;
  /** Gives all memory back. Queries fail from then on. */
  release(): void;
}
