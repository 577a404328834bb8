import type { PagedLeaf } from '../tree/paged-leaf.ts';
import type { Part, PartedValue, PartTracker } from './part.ts';

/**
 * A store that holds the leaves of one value, so that their content need not stay in memory. It is
 * also the tracker of that value.
 */
export interface Pager extends PartTracker {
  /**
   * Makes sure that a leaf has its content. Any other leaf may lose its own. If this throws,
   * nothing has changed.
   */
  use(leaf: PagedLeaf, willChange: boolean): void;
  /** A new part has got the last number. */
  added(part: Part): void;
  /** A part is about to leave, and the last one will take its number. */
  removed(part: Part): void;
}

/** A value that may be larger than memory: a list or a stream. */
export interface PageableValue extends PartedValue {
  /** Null while the value is whole in memory. */
  readonly pager: Pager | null;
  /** The share of `memoryBytes` that is the content of leaves in the care of a pager. */
  readonly pagedBytes: number;
  /** Hands the parts to a pager. It does nothing if the value is one small string. */
  pageBy(pager: Pager): void;
  /** The content in the form that the part would have with this number. */
  contentOf(part: Part, number?: number): readonly unknown[];
  /** What the value must know about a part without its content: integers from 0 to 2^53 - 1. */
  outlineOf(part: Part): readonly number[];
}
