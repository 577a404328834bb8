import { heldKeys, typeOf, visitContent } from '@kiwi/keyspace';
import type { ContentCursor, HeldKey, Keyspace, SlotRange } from '@kiwi/keyspace';
import { ContentHash } from './content-hash.ts';

/**
 * A digest of all that a move of these slots carries, however this member holds it. It reads
 * everything at once, so it serves tests.
 */
export function digestOfSlots(keyspace: Keyspace, { first, last }: SlotRange): string {
  const hash = new ContentHash();
  for (const database of keyspace.moving.movedDatabases) {
    for (let slot = first; slot <= last && database.size > 0; slot++) {
      if (database.countInSlot(slot) === 0) continue;
      for (const held of heldKeys(database, slot, 0)) digestKey(held, database.index, hash);
    }
  }
  return hash.take();
}

function digestKey({ key, value, deadlineMs }: HeldKey, db: number, hash: ContentHash): void {
  for (let page: ContentCursor | null = [], pass = 0; page !== null;) {
    hash.beginPage(pass++, key, `${db} ${typeOf(value)} ${deadlineMs} ${page.join()}`);
    const following: ContentCursor | null = visitContent(value, page, hash);
    if (!hash.needsAnotherPass) {
      page = following;
      pass = 0;
    }
  }
}
