import { copyString } from '@kiwi/datatypes';
import type { ByteRange } from '@kiwi/datatypes';
import { inlineTextMax, textKind } from '../entries/entry.ts';
import type { Table } from './table.ts';

/**
 * Whether the key at the cursor has a string in the arena that can take this length there. In the
 * first revisions, a new length changes the order of keys.
 */
export function canResizeString({ cursor, tracker }: Table, length: number): boolean {
  return tracker.isCompact && cursor.kind === textKind && length <= inlineTextMax;
}

/** Replaces that string, after `Table.willChange`. If it must move, it gets a gap to grow into. */
export function writeResizedString({ cursor, entries, memory }: Table, value: ByteRange): void {
  const { length } = value;
  const growth = length - cursor.capacity;
  const hasStayed = entries.resizeInPlace(cursor.slab, cursor.at, length);
  if (!hasStayed) cursor.relocateWithGap(length);
  memory.took(hasStayed ? growth : length);
  copyString(value, 0, length, cursor.bytes, cursor.valueStart);
}
