/**
 * Receives the elements of a collection in the form that they have there, so that a reply needs no
 * string for each. Its methods must not use a collection.
 */
export interface ElementSink {
  /** Otherwise it gets only strings, which a collection makes faster than the sink could. */
  readonly takesBytes: boolean;
  text(element: string): void;
  /** The bytes are valid only during the call. */
  bytes(source: DataView, from: number, to: number): void;
  /** An element that is the decimal form of this safe integer. */
  integer(element: number): void;
}

/** Receives the members of a sorted set, each followed by its score. */
export interface ScoredSink extends Omit<ElementSink, 'integer'> {
  score(score: number): void;
}
