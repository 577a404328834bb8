import { cursorEnd, cursorOf } from './linear-hashing.ts';

/** One page of a scan. */
export interface Page<E> {
  /** The cursor for the next call; 0 at the end. */
  readonly next: number;
  readonly entries: readonly E[];
}

/**
 * A page of `count` elements in cursor order, or of more if their hashes are equal. The page and
 * its cursor depend on the elements alone, not on the parts that hold them.
 *
 * @param scan returns at least that many elements from the cursor on, or all that remain, or the
 *   whole collection. The page keeps their order.
 */
export function countedPage<E>(
  scan: (cursor: number, count: number) => Page<E>,
  nameOf: (element: E) => string,
  cursor: number,
  count: number,
): Page<E> {
  // One more element shows whether the scan goes on.
  const { next, entries } = scan(cursor, count + 1);
  const places = Uint32Array.from(entries, (entry) => cursorOf(nameOf(entry)));
  const ahead = places.filter((place) => place >= cursor).sort();
  const isCut = ahead.length > count;
  const last = isCut ? (ahead[count - 1] as number) : cursorEnd;
  return {
    next: isCut ? (last + 1) % cursorEnd : next,
    entries: entries.filter(
      (_, i) => (places[i] as number) >= cursor && (places[i] as number) <= last,
    ),
  };
}
