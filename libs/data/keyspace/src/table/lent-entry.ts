import { PackedLoan } from '@kiwi/datatypes';
import type { PackedStore } from '@kiwi/datatypes';
import type { Latin1Buffer } from '../arena/bytes.ts';
import type { EntryWatcher } from '../entries/entries.ts';
import { packedKind, valueLength, valueStart } from '../entries/entry.ts';
import type { Collection, Value } from '../value.ts';
import type { Table } from './table.ts';

/**
 * The one entry of a table whose packed collection works on the bytes in the arena. That collection
 * can never see other bytes than its own:
 *
 * - If the entry moves, the collection follows it.
 * - If the entry is removed or gets another value, the collection goes on with a copy.
 * - If another entry is lent, each use of the collection's elements throws.
 */
export class LentEntry implements EntryWatcher, PackedStore {
  /** It is -1 while nothing is lent. */
  slab = -1;
  at = 0;
  private readonly table: Table;
  private readonly loan = new PackedLoan(this);
  /** The key, while its collection may change. */
  private key = '';
  private slotIndex = 0;
  private hash = 0;

  constructor(table: Table) {
    this.table = table;
    table.entries.watcher = this;
  }

  /** Works like `Table.valueOf`, but lends a packed collection instead of copying it. */
  lend(key: string): Value {
    const { table, loan } = this;
    const { slab, at, bytes, kind } = table.cursor;
    if (kind !== packedKind) return table.valueOf(key);
    if (at === this.at && slab === this.slab) return loan.collection as Collection;
    const from = valueStart(bytes, at);
    const view = table.entries.views[slab] as DataView;
    const collection = loan.begin(bytes, view, from, from + valueLength(bytes, at));
    if (collection === null) return table.valueOf(key);
    this.slab = slab;
    this.at = at;
    return collection;
  }

  /** Works like `Table.openValue`, but a lent collection stays in the arena. */
  open(slotIndex: number, key: string, hash: number, collection: Collection): void {
    const { table, loan } = this;
    if (collection !== loan.collection) return table.openValue(slotIndex, key, hash, collection);
    table.willChange(slotIndex, key, hash);
    this.slotIndex = slotIndex;
    this.key = key;
    this.hash = hash;
    loan.isWritable = true;
  }

  /** Whether the collection at the table's cursor may change without further notice. */
  get isOpenAtCursor(): boolean {
    const { slab, at } = this.table.cursor;
    return at === this.at && slab === this.slab && this.loan.isWritable;
  }

  /** A further change needs another {@link open}, so that checkpoints and records learn of it. */
  close(): void {
    this.loan.isWritable = false;
    this.key = '';
  }

  moved(slab: number, at: number): void {
    const { entries } = this.table;
    const bytes = entries.bytes[slab] as Latin1Buffer;
    this.slab = slab;
    this.at = at;
    this.loan.moved(bytes, entries.views[slab] as DataView, valueStart(bytes, at));
  }

  willLoseValue(): void {
    this.loan.recall();
    this.slab = -1;
  }

  resize(capacity: number): void {
    const { table, slab, at } = this;
    const formerRoom = valueLength(table.entries.bytes[slab] as Latin1Buffer, at);
    if (table.entries.resizeInPlace(slab, at, capacity))
      return table.memory.took(capacity - formerRoom);
    table.seekInMemory(this.slotIndex, this.key, this.hash);
    table.cursor.relocateWithGap(capacity);
    table.memory.took(capacity);
  }

  keepAsObject(collection: Collection): void {
    const { table, slotIndex, key, hash } = this;
    this.willLoseValue();
    table.seekInMemory(slotIndex, key, hash);
    table.openValue(slotIndex, key, hash, collection);
  }
}
