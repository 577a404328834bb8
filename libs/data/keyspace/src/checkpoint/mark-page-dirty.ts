import type { Part, PartOwner } from '@kiwi/datatypes';
import type { ChangeTracker } from '../table/change-tracker.ts';
import type { Table } from '../table/table.ts';
import { parsePageKey } from './page-key.ts';

/** Counts the parts behind a page as changed; see `Keyspace.markDirty`. */
export function markPageDirty(
  tracker: ChangeTracker,
  tables: readonly Table[],
  pageKey: string,
): void {
  const touch = (owner: PartOwner | undefined, part: Part | undefined): void => {
    if (owner === undefined || part === undefined) return;
    if (part.epoch !== tracker.epoch) tracker.touch(owner, part);
  };
  const touchSlotPart = (tableId: number, slotIndex: number, partIndex: number): void => {
    const slot = tables.find(({ pages }) => pages.id === tableId)?.slots[slotIndex];
    touch(slot, slot?.partAt(partIndex));
  };

  const key = parsePageKey(pageKey)?.key;
  if (key === undefined) return;
  if (key.kind === 'k') return touchSlotPart(key.table, key.slot, key.part);
  const pages = tracker.largePages.get(key.id);
  if (pages === undefined || pages.reference === null) return;
  const { tableId, slot, part } = pages.reference;
  touchSlotPart(tableId, slot, part);
  if (pages.kind === 'string') {
    // Without its pages, the string is drawn as a new one and these pages are dropped.
    pages.isStale = true;
    return;
  }
  const collection = pages.owner?.deref();
  touch(collection, collection?.partAt(key.part));
}
