import { ListValue } from '@kiwi/datatypes';
import { latin1Text, viewOf } from '../arena/bytes.ts';
import { deadlineTag, separateNumberTag, separateTextTag } from '../checkpoint/part-content.ts';
import { allDatabasesMax, databaseCount } from '../database-numbers.ts';
import type { Database } from '../database.ts';
import { isInline, kindAt, readKey, valueLength, valueStart } from '../entries/entry.ts';
import { keyHash } from '../entries/key-hash.ts';
import { keySlot } from '../key-slot.ts';
import type { Keyspace } from '../keyspace.ts';
import { MalformedPage, PageReader, UnknownFormat } from '../pages/page-reader.ts';
import type { Table } from '../table/table.ts';
import { codecWithTag } from '../types/value-types.ts';
import type { Collection, Value, ValueType } from '../value.ts';
import { readPiece } from './pieces.ts';
import type { Piece } from './pieces.ts';
import { runsOf } from './value-runs.ts';

/**
 * Stores the next piece of `slotPieces`, in place of any keys with the same names. Only `keyMoved`
 * tells of it. Until the last piece, the slots may hold a part of a value, or a spool.
 * It throws an Error if the piece is malformed or out of turn.
 */
export function stagePiece(keyspace: Keyspace, text: string): void {
  try {
    const piece = readPiece(text);
    if (piece.database === databaseCount || piece.database >= allDatabasesMax) {
      throw new MalformedPage('it names no database');
    }
    new Staging(keyspace, keyspace.databaseAt(piece.database)).stage(piece);
  } catch (error) {
    if (![MalformedPage, UnknownFormat, RangeError].some((kind) => error instanceof kind))
      throw error;
    const { message } = error as Error;
    throw new Error(`A piece of moving slots is malformed: ${message}.`, { cause: error });
  }
}

class Staging {
  readonly #keyspace: Keyspace;
  readonly #database: Database;
  readonly #table: Table;
  /** The key that was sought last, with its slot and its hash. */
  #key = '';
  #slot = 0;
  #hash = 0;

  constructor(keyspace: Keyspace, database: Database) {
    this.#keyspace = keyspace;
    this.#database = database;
    this.#table = database.contents;
  }

  stage(piece: Piece): void {
    const bytes = this.#collect(piece);
    let items = 0;
    if (bytes !== null) {
      const reader = new PageReader(bytes);
      const view = viewOf(bytes);
      for (; !reader.isAtEnd; items++) this.#stageItem(reader, view);
    }
    this.#database.recountChanges(this.#database.changes, Math.max(1, items));
    this.#keyspace.makeRoom();
  }

  /** The items that are complete with this piece; null if it has gone into its spool. */
  #collect({ spool, isLast, items }: Piece): Uint8Array | null {
    if (spool === null) return items;
    const list =
      spool.pieces === 0 ? new ListValue() : (this.#open(spool.key, 'list') as ListValue);
    if (list.size !== spool.pieces) throw new MalformedPage('it is out of turn');
    if (!isLast) {
      list.pushLast(latin1Text(items));
      if (spool.pieces === 0) this.#put(spool.key, list, Infinity);
      return null;
    }
    const bytes = Buffer.allocUnsafeSlow(list.bytes + items.length);
    let length = 0;
    list.forRange(0, list.size, (text) => (length += bytes.write(text, length, 'latin1')));
    bytes.set(items, length);
    this.#makeWayFor(spool.key);
    return bytes;
  }

  #stageItem(reader: PageReader, view: DataView): void {
    let tag = reader.byte();
    let deadlineMs = Infinity;
    if (tag === deadlineTag) {
      deadlineMs = reader.double();
      if (!Number.isFinite(deadlineMs)) throw new MalformedPage('a deadline is not a time');
      tag = reader.byte();
    }
    if (isInline(tag)) this.#putEntry(reader, view, deadlineMs);
    else if (tag === separateTextTag) this.#put(reader.string(), reader.string(), deadlineMs);
    else if (tag === separateNumberTag) this.#put(reader.string(), reader.double(), deadlineMs);
    else this.#addRuns(reader, codecWithTag(tag).type, deadlineMs);
  }

  #putEntry(reader: PageReader, view: DataView, deadlineMs: number): void {
    const { bytes } = reader;
    const at = reader.entry();
    const key = readKey(bytes, at, null);
    this.#makeWayFor(key);
    const value = {
      kind: kindAt(bytes, at),
      view,
      from: valueStart(bytes, at),
      capacity: valueLength(bytes, at),
    };
    this.#table.addCopy(this.#slot, key, this.#hash, value, deadlineMs);
    this.#added();
  }

  #addRuns(reader: PageReader, type: ValueType, deadlineMs: number): void {
    const table = this.#table;
    const key = reader.string();
    const isFirst = reader.integer() === 0;
    let value = isFirst ? undefined : this.#open(key, type);
    while (reader.byte() === 1) value = runsOf(type).add(reader, value);
    if (value === undefined) throw new MalformedPage('a value has no content');
    if (isFirst) return this.#put(key, value, deadlineMs);
    // The first deadline may have changed with the fields.
    this.#seek(key);
    table.setDeadline(this.#slot, key, this.#hash, table.cursor.deadlineMs);
  }

  #put(key: string, value: Value, deadlineMs: number): void {
    this.#makeWayFor(key);
    this.#table.add(this.#slot, key, this.#hash, value, deadlineMs);
    this.#added();
  }

  /** The collection that earlier pieces have begun, ready for changes. */
  #open(key: string, type: ValueType): Collection {
    const value = this.#seek(key) ? this.#table.valueOf(key) : null;
    if (value === null || typeof value !== 'object' || value.type !== type) {
      throw new MalformedPage('it continues a value that has not begun');
    }
    this.#table.openValue(this.#slot, key, this.#hash, value);
    return value;
  }

  #makeWayFor(key: string): void {
    if (this.#seek(key)) this.#table.remove(this.#slot, key, this.#hash);
  }

  /** Every change of a key begins with this. */
  #seek(key: string): boolean {
    this.#database.moving(key);
    this.#key = key;
    this.#slot = keySlot(key);
    this.#hash = keyHash(key, this.#table.hashSeed);
    return this.#table.seek(this.#slot, key, this.#hash);
  }

  #added(): void {
    const { accessedMs, access, memory } = this.#table;
    const { nowMs } = this.#keyspace.clock;
    accessedMs[this.#slot] = nowMs;
    access?.added(this.#key, nowMs, memory.keys);
  }
}
