import type { Latin1Buffer } from '../arena/bytes.ts';
import { deadlineTag, separateNumberTag, separateTextTag } from '../checkpoint/part-content.ts';
import type { Database } from '../database.ts';
import type { KeyRecord } from '../disk/format/key-record.ts';
import { entryEnd, inlineKeyMax, isInline, keyStart, kindAt, longKey } from '../entries/entry.ts';
import { keyHash } from '../entries/key-hash.ts';
import { keySlot } from '../key-slot.ts';
import type { SlotRange } from '../key-slot.ts';
import type { Keyspace } from '../keyspace.ts';
import { chunkBytes } from '../pages/page-writer.ts';
import type { Table } from '../table/table.ts';
import { codecOf } from '../types/value-types.ts';
import type { Collection, Value } from '../value.ts';
import { PieceWriter } from './pieces.ts';
import { walkSlot } from './slot-walk.ts';
import type { SlotVisitor } from './slot-walk.ts';
import { runsOf } from './value-runs.ts';

/** The runs of an item fill this share of a piece, or as much as the key that each item repeats. */
const itemShare = 1 / 8;

type Pieces = Generator<string, void, undefined>;

/**
 * The keys of some slots as byte strings of up to about `pieceBytes`, which `stagePiece` takes in
 * this order. Overdue keys and fields are among them. Anything but these slots may change between
 * two pieces. If it notices that they have changed, it throws an Error.
 */
export function* slotPieces(
  keyspace: Keyspace,
  { first, last }: SlotRange,
  pieceBytes = chunkBytes,
): Pieces {
  let writer: PieceWriter | undefined;
  for (const database of keyspace.moving.movedDatabases) {
    const { counts } = database.contents;
    for (let slot = counts.nextFilledSlot(first); slot <= last;) {
      writer ??= new PieceWriter(pieceBytes);
      writer.database = database.index;
      yield* new SlotItems(database, slot, writer).pieces();
      slot = counts.nextFilledSlot(slot + 1);
    }
    writer?.flush();
    yield* writer?.ready.splice(0) ?? [];
  }
}

/**
 * Writes the keys of one slot. Small entries and strings have the form that checkpoints give them.
 * Each item of a collection has its tag, its key, its number and some runs, each behind a 1.
 */
class SlotItems implements SlotVisitor {
  readonly #database: Database;
  readonly #table: Table;
  readonly #slot: number;
  readonly #writer: PieceWriter;
  readonly #keys: number;
  #written = 0;
  /** The keys that need a lookup, for which the walk must pause. */
  readonly #separate: string[] = [];
  /** The value that is being written. It may leave memory during a pause. */
  #value: Value | null = null;
  #spoolKey: string | null = null;

  constructor(database: Database, slot: number, writer: PieceWriter) {
    this.#database = database;
    this.#table = database.contents;
    this.#slot = slot;
    this.#writer = writer;
    this.#keys = database.countInSlot(slot);
  }

  *pieces(): Pieces {
    for (const walk = walkSlot(this.#table, this.#slot, this); walk.next().done !== true;) {
      for (const key of this.#separate.splice(0)) yield* this.#writeSeparately(key);
      if (this.#writer.ready.length > 0) yield* this.#pause();
    }
    if (this.#written !== this.#keys) throw this.#changed();
  }

  entry(bytes: Latin1Buffer, slab: number, at: number): void {
    const { entries } = this.#table;
    const kind = kindAt(bytes, at);
    if (!isInline(kind) || bytes[at + 1] === longKey) {
      return void this.#separate.push(entries.keyAt(slab, at));
    }
    const { page } = this.#writer;
    this.#writeDeadline(entries.deadlineAt(slab, at));
    page.byte(kind);
    for (let i = 1; i < 4; i++) page.byte(bytes[at + i] as number);
    page.copy(entries.views[slab] as DataView, keyStart(bytes, at), entryEnd(bytes, at));
    this.#keyEnded();
  }

  record(key: string, { kind, deadlineMs, bytes, from, to }: KeyRecord): void {
    if (!isInline(kind) || key.length > inlineKeyMax) return void this.#separate.push(key);
    const { page } = this.#writer;
    this.#writeDeadline(deadlineMs);
    page.byte(kind);
    page.byte(key.length);
    page.byte((to - from) & 0xff);
    page.byte((to - from) >> 8);
    page.text(key);
    page.raw(bytes, from, to);
    this.#keyEnded();
  }

  *#writeSeparately(key: string): Pieces {
    const { page } = this.#writer;
    const current = () => (this.#value ??= this.#lookUp(key));
    this.#value = null;
    const value = current();
    this.#writeDeadline(this.#table.cursor.deadlineMs);
    if (typeof value === 'object') yield* this.#writeRuns(key, current as () => Collection);
    else {
      page.byte(typeof value === 'number' ? separateNumberTag : separateTextTag);
      yield* this.#write(page.longString(key));
      if (typeof value === 'number') page.double(value);
      else yield* this.#write(page.longString(value));
    }
    this.#keyEnded();
    yield* this.#pause();
  }

  *#writeRuns(key: string, current: () => Collection): Pieces {
    const writer = this.#writer;
    const { page } = writer;
    const { type, tag } = codecOf(current());
    const itemBytes = writer.pieceBytes * itemShare;
    let items = 0;
    let end = -Infinity;
    for (const run of runsOf(type).split(current, itemBytes)) {
      if (writer.writtenBytes >= end) {
        if (items > 0) {
          page.byte(0);
          writer.itemEnded();
          yield* this.#pause();
        }
        page.byte(tag);
        yield* this.#write(page.longString(key));
        page.integer(items++);
        end = writer.writtenBytes + Math.max(itemBytes, key.length);
      }
      if (page.isFull) yield* this.#cut();
      page.byte(1);
      yield* this.#write(run(page));
    }
    page.byte(0);
  }

  *#write(steps: Generator<void, void, undefined>): Pieces {
    while (steps.next().done !== true) yield* this.#cut();
  }

  #cut(): Pieces {
    this.#writer.cutWithinItem(() => (this.#spoolKey ??= this.#freeKey()));
    return this.#pause();
  }

  *#pause(): Pieces {
    for (const piece of this.#writer.ready.splice(0)) {
      this.#value = null;
      yield piece;
      const isSame = this.#database.contents === this.#table;
      if (!isSame || this.#database.countInSlot(this.#slot) !== this.#keys) throw this.#changed();
    }
  }

  #writeDeadline(deadlineMs: number): void {
    if (deadlineMs === Infinity) return;
    this.#writer.page.byte(deadlineTag);
    this.#writer.page.double(deadlineMs);
  }

  #keyEnded(): void {
    this.#written++;
    this.#writer.itemEnded();
  }

  #has(key: string): boolean {
    return this.#table.seek(this.#slot, key, keyHash(key, this.#table.hashSeed));
  }

  #lookUp(key: string): Value {
    if (!this.#has(key)) throw this.#changed();
    return this.#table.valueOf(key);
  }

  #freeKey(): string {
    // A lookup may push the value out of memory.
    this.#value = null;
    for (let number = 0; ; number++) {
      const key = `spool:${number}`;
      if (keySlot(key) === this.#slot && !this.#has(key)) return key;
    }
  }

  #changed(): Error {
    return new Error(`Slot ${this.#slot} has changed while its keys were being copied.`);
  }
}
