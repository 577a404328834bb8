import { cursorEnd, cursorOf } from '../map/linear-hashing.ts';
import type { Page } from '../map/map-part.ts';
import { NameMap } from '../map/name-map.ts';
import { areas } from './element-store.ts';
import type { ElementStore, Piece, RecordBytes } from './element-store.ts';
import { numberBytesMax, RecordReader, RecordWriter } from './record-bytes.ts';

/** A longer text has a record of its own, so that listing the names reads little. */
const inlineTextMax = 2048;
/** A longer text is read for each command. */
const cachedTextMax = 64 * 1024;
/** The memory of a cached entry beyond its strings. */
const entryBytes = 250;

/** What the index holds for one field or member. */
export interface NameEntry {
  readonly name: string;
  /** A score, a position, or a rank in the order of insertion. */
  readonly number: number;
  /** The length of a field's value. */
  readonly length: number;
  /** That value. It is null if it is long and has not been read. */
  readonly text: string | null;
  readonly deadlineMs: number | undefined;
}

/** The entry of a member, which has no value and no deadline. */
export function memberEntry(name: string, number: number): NameEntry {
  return { name, number, length: 0, text: '', deadlineMs: undefined };
}

/**
 * Finds the elements of a value by name. Each has a small record of its own, so a change writes
 * little, and a store can often tell without a read that a name is new. The records are in the
 * order of scan cursors.
 *
 * A record has the number, and for a field the length of its value, the value unless it is long,
 * and its deadline if it has one. Changes go to the store at once, so no cached entry is newer.
 */
export class NameIndex {
  private readonly store: ElementStore;
  private readonly cached = new NameMap<CachedEntry>();

  constructor(store: ElementStore) {
    this.store = store;
  }

  get(name: string): NameEntry | undefined {
    // A command often asks before it writes, and may name one long field many times.
    const { last } = this.store.recent;
    if (last?.index === this && last.name === name) return last.entry as NameEntry | undefined;
    const cached = this.cachedAs(name);
    if (cached !== undefined) {
      this.store.use(cached, false);
      return cached.entry;
    }
    const cursor = cursorOf(name);
    const record = this.store.get(areas.names, cursor, name);
    const entry = record === null ? undefined : entryOf(name, record);
    if (entry !== undefined) this.cache(entry);
    this.store.recent.last = { index: this, name, entry, cursor };
    return entry;
  }

  /** The value of a field. */
  textOf(entry: NameEntry): string {
    const { name, length } = entry;
    if (entry.text !== null) return entry.text;
    const record = this.store.get(areas.longTexts, this.cursorOf(name), name);
    if (record === null) throw this.store.missing('the value of a field');
    const text = new RecordReader(record).text(length);
    const whole = { ...entry, text };
    if (length <= cachedTextMax && this.uncache(name)) this.cache(whole);
    this.remember(name, whole);
    return text;
  }

  /** Writes an entry whose value, if it is long, is stored already. */
  put(entry: NameEntry): void {
    const { name, number, length, deadlineMs } = entry;
    const text = length > inlineTextMax ? '' : (entry.text as string);
    const writer = new RecordWriter(3 * numberBytesMax + text.length).number(number);
    if (length > 0 || deadlineMs !== undefined) writer.number(length).text(text);
    if (deadlineMs !== undefined) writer.number(deadlineMs);
    this.store.put(areas.names, this.cursorOf(name), name, writer);
    const kept = length > cachedTextMax ? { ...entry, text: null } : entry;
    if (this.uncache(name)) this.cache(kept);
    this.remember(name, kept);
  }

  /** Writes an entry with a new value. */
  putWithText(entry: NameEntry, former: NameEntry | undefined): void {
    const { name, length } = entry;
    if (length > inlineTextMax) {
      const content = new RecordWriter(length).text(entry.text as string);
      this.store.put(areas.longTexts, this.cursorOf(name), name, content, former?.length);
    } else if (former !== undefined) this.deleteText(former);
    this.put(entry);
  }

  delete(entry: NameEntry): void {
    const { name } = entry;
    const formerBytes = name.length > inlineTextMax ? name.length : 0;
    this.store.delete(areas.names, this.cursorOf(name), name, formerBytes);
    this.deleteText(entry);
    this.uncache(name);
    this.remember(name, undefined);
  }

  /** Lets the next {@link get} of this name do without a read. */
  remember(name: string, entry: NameEntry | undefined): void {
    const { recent } = this.store;
    const cursor = recent.last?.name === name ? recent.last.cursor : -1;
    recent.last = { index: this, name, entry, cursor };
  }

  /** Visits the entries from a cursor on while `visit` is true. It must not call the index. */
  scan(from: number, visit: (entry: NameEntry, cursor: number) => boolean): void {
    this.store.scan(areas.names, from, (cursor, name, record) =>
      visit(entryOf(name, record), cursor),
    );
  }

  count(from: number, end: number): number {
    let count = 0;
    this.store.scan(areas.names, from, (cursor) => cursor < end && ++count > 0);
    return count;
  }

  /** The first `limit` entries with a cursor in `[from, end)`; see `pageEnd`. */
  page(from: number, limit: number, end = cursorEnd): Page<NameEntry> {
    const entries: NameEntry[] = [];
    let last = 0;
    let isCut = false;
    if (from >= end) return { next: end, entries };
    this.scan(from, (entry, cursor) => {
      if (cursor >= end) return false;
      isCut = entries.length >= limit;
      if (isCut && cursor !== last) return false;
      last = cursor;
      return entries.push(entry) > 0;
    });
    return { next: isCut ? last + 1 : end, entries };
  }

  private cursorOf(name: string): number {
    const { last } = this.store.recent;
    return last?.name === name && last.cursor >= 0 ? last.cursor : cursorOf(name);
  }

  /** The engine hashes a name even for an empty map. */
  private cachedAs(name: string): CachedEntry | undefined {
    return this.cached.size === 0 ? undefined : this.cached.get(name);
  }

  private deleteText({ name, length }: NameEntry): void {
    if (length > inlineTextMax)
      this.store.delete(areas.longTexts, this.cursorOf(name), name, length);
  }

  private cache(entry: NameEntry): void {
    this.store.makeRoom();
    const cached = new CachedEntry(entry, this.cached);
    this.cached.set(entry.name, cached);
    this.store.keep(cached, false);
  }

  /** Returns whether the name was cached. */
  private uncache(name: string): boolean {
    const cached = this.cachedAs(name);
    if (cached !== undefined) this.store.release(cached);
    return cached !== undefined;
  }
}

class CachedEntry implements Piece {
  readonly entry: NameEntry;
  private readonly cached: NameMap<CachedEntry>;

  constructor(entry: NameEntry, cached: NameMap<CachedEntry>) {
    this.entry = entry;
    this.cached = cached;
  }

  get contentBytes(): number {
    return entryBytes + this.entry.name.length + (this.entry.text?.length ?? 0);
  }

  write(): void {
    // It never changes.
  }

  unload(): void {
    this.cached.delete(this.entry.name);
  }
}

function entryOf(name: string, record: RecordBytes): NameEntry {
  const reader = new RecordReader(record);
  const number = reader.number();
  const length = reader.isAtEnd ? 0 : reader.number();
  const text = length > inlineTextMax ? null : reader.text(length);
  return { name, number, length, text, deadlineMs: reader.isAtEnd ? undefined : reader.number() };
}
