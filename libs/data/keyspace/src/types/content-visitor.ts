import type { ReadonlyChunkedString } from '@kiwi/datatypes';

/** A page has about this many elements. A hash of up to 512 fields is one page. */
export const elementsPerPage = 128;

/** A place in a value: unsigned integers in decimal, whose meaning depends on the value's type. */
export type ContentCursor = readonly string[];

/** A byte string that may be too long to copy. */
export type ContentText = string | ReadonlyChunkedString;

/** Receives the content of a value. */
export interface ContentVisitor {
  /** Whether a page has fewer elements if they are long. It helps whoever visits a page often. */
  readonly wantsShortPages?: boolean;
  /** Something whose order matters. */
  element(text: ContentText): void;
  /** Something whose order does not matter, perhaps with its value or score. */
  member(name: string, value?: string | number): void;
  /** Facts that Redis's digest leaves out, such as the deadline of a field. In any order. */
  detail(...facts: readonly (string | number | bigint)[]): void;
}
