import { NameMap, packedLengthOf } from '@kiwi/datatypes';
import type { Part } from '@kiwi/datatypes';
import { viewOf } from '../arena/bytes.ts';
import type { Latin1Buffer } from '../arena/bytes.ts';
import {
  entryEnd,
  entryHeaderBytes,
  heapKind,
  isInline,
  isOnHeap,
  kindAt,
  openKind,
  packedKind,
  readKey,
  referenceBytes,
  valueStart,
} from '../entries/entry.ts';
import { keyHash, keyHashOfBytes, partSeed } from '../entries/key-hash.ts';
import { MalformedPage, namedPageError, PageReader } from '../pages/page-reader.ts';
import { lastChunk, pageHeaderBytes } from '../pages/page-writer.ts';
import { piecesPerStep } from '../pages/steps.ts';
import type { Steps } from '../pages/steps.ts';
import { ChangeTracker } from '../table/change-tracker.ts';
import { SlotPart } from '../table/slot-part.ts';
import type { Slot } from '../table/slot.ts';
import { nominalValueBytes } from '../table/table-memory.ts';
import { roomFor, Table } from '../table/table.ts';
import { LargePages, writtenPart } from '../table/written-pages.ts';
import type { LargeString } from '../table/written-pages.ts';
import type { CollectionCodec } from '../types/collection-codec.ts';
import { buildCollection, codecWithTag } from '../types/value-types.ts';
import { firstFieldDeadline } from '../value.ts';
import type { Collection, Value } from '../value.ts';
import { checkPageVersion, readHeader } from './keyspace-header.ts';
import type { DatabaseHeader, KeyspaceHeader } from './keyspace-header.ts';
import { joinedBytes, joinedText, PageChunks } from './page-chunks.ts';
import { parsePageKey, partNumber } from './page-key.ts';
import type { SlotPageKey } from './page-key.ts';
import {
  deadlineItemBytes,
  deadlineTag,
  largeFlag,
  largeStringTag,
  separateNumberTag,
  separateTextTag,
  tagMask,
} from './part-content.ts';

/** A checkpoint with all of its keys in memory. */
export interface LoadedTables {
  readonly tracker: ChangeTracker;
  /** One table per database. */
  readonly tables: readonly Table[];
  readonly appliedMs: number;
  readonly disk: null;
}

/** A key whose value has its own pages. */
interface Reference {
  readonly part: SlotPart;
  readonly key: string;
  readonly pages: LargePages;
  /** The tag of the collection's codec; 0 for a string. */
  readonly tag: number;
}

/**
 * Builds a keyspace from the header and pages of a checkpoint. The pages may come in any order.
 *
 * The work runs in steps of about a millisecond, so a node can serve clients meanwhile. Damage that
 * no checksum caught raises a `StorageError` with the code KIWI_CHECKPOINT_MALFORMED that names the
 * page. It never causes a crash or an endless loop.
 */
export class KeyspaceLoader {
  readonly #tracker: ChangeTracker;
  readonly #tables = new Map<number, Table>();
  readonly #slotParts = new Map<Slot, SlotPart[]>();
  readonly #references: Reference[] = [];
  readonly #strings = new Map<number, string>();
  readonly #collectionParts = new Map<number, Uint8Array[]>();
  readonly #largeChunks = new Map<number, number[]>();
  readonly #chunks = new PageChunks();
  #header: KeyspaceHeader | null = null;

  /** @param hashSeed the seed of the keyspace that will take the result */
  constructor(hashSeed: number = partSeed) {
    this.#tracker = new ChangeTracker(hashSeed);
    // Until the header says otherwise, the order of keys may matter.
    this.#tracker.isCompact = false;
  }

  addHeader(bytes: Uint8Array): void {
    try {
      this.#header = readHeader(bytes);
      this.#tracker.isCompact = this.#header.isCompact;
    } catch (error) {
      throw namedPageError('its header', error);
    }
  }

  /** Finish the steps of one page before you add the next. */
  *addPage(key: string, bytes: Uint8Array): Steps {
    try {
      yield* this.#addPage(key, bytes);
    } catch (error) {
      throw namedPageError(`page ${key}`, error);
    }
  }

  /** Returns the content once all pages are added. */
  *finish(): Steps<LoadedTables> {
    try {
      return yield* this.#finish();
    } catch (error) {
      throw namedPageError('the set of its pages', error);
    }
  }

  *#addPage(name: string, bytes: Uint8Array): Steps {
    const parsed = parsePageKey(name);
    if (parsed === null) throw new MalformedPage('its name is not one of a page');
    if (bytes.length < pageHeaderBytes) throw new MalformedPage('it ends too early');
    checkPageVersion(bytes[0]);
    const isLast = bytes[1] === lastChunk;
    const { key, base, chunk } = parsed;
    const payload = bytes.subarray(pageHeaderBytes);
    const chunks = this.#chunks.add(base, chunk, isLast, payload);
    if (chunks === null) return;
    if (key.kind === 'k') {
      yield* this.#readSlotPart(key, yield* joinedBytes(chunks), chunks.length);
      return;
    }
    this.#countChunks(key.id, key.part, chunks.length);
    if (key.kind === 's') this.#strings.set(key.id, yield* joinedText(chunks));
    else this.#addCollectionPart(key.id, key.part, yield* joinedBytes(chunks));
  }

  *#finish(): Steps<LoadedTables> {
    const header = this.#header;
    if (header === null) throw new MalformedPage('the header is missing');
    const { missing } = this.#chunks;
    if (missing !== null) throw new MalformedPage(`pages of ${missing} are missing`);
    let pieces = 0;
    for (const reference of this.#references) {
      if (++pieces % piecesPerStep === 0) yield;
      yield* this.#resolve(reference);
    }
    // Otherwise new values could get these ids and mix with old pages.
    for (const id of [...this.#strings.keys(), ...this.#collectionParts.keys()]) {
      throw new MalformedPage(`there are pages of value ${id}, which no key holds`);
    }
    for (const [slot, parts] of this.#slotParts) {
      if (++pieces % piecesPerStep === 0) yield;
      restoreSlot(slot, parts);
    }
    const tables = header.databases.map((database) => this.#checkedTable(database));
    if (this.#tables.size > new Set(tables).size) {
      throw new MalformedPage('there are pages of a table that the header does not name');
    }
    return { tracker: this.#tracker, tables, appliedMs: header.appliedMs, disk: null };
  }

  #checkedTable({ tableId, keys, expiring }: DatabaseHeader): Table {
    const table = this.#table(tableId);
    const { counts } = table;
    if (counts.keys !== keys || counts.expiring !== expiring) {
      throw new MalformedPage(
        `table ${tableId} has ${counts.keys} keys and ${counts.expiring} deadlines ` +
          `where the header says ${keys} and ${expiring}`,
      );
    }
    return table;
  }

  #countChunks(id: number, part: number, chunks: number): void {
    const counts = this.#largeChunks.getOrInsert(id, []);
    if (counts[part] !== undefined) throw new MalformedPage('it comes twice');
    counts[part] = chunks;
  }

  #addCollectionPart(id: number, part: number, bytes: Uint8Array): void {
    this.#collectionParts.getOrInsert(id, [])[part] = bytes;
  }

  #table(id: number): Table {
    let table = this.#tables.get(id);
    if (table === undefined) {
      table = new Table(this.#tracker, id);
      this.#tables.set(id, table);
      this.#tracker.reserve(id, 0);
    }
    return table;
  }

  *#readSlotPart(key: SlotPageKey, bytes: Uint8Array, chunks: number): Steps {
    const table = this.#table(key.table);
    const { slot: slotIndex, part: index } = key;
    const slot = table.slotForWrite(slotIndex);
    const part = new SlotPart(slot, index);
    const parts = this.#slotParts.getOrInsert(slot, []);
    if (parts[index] !== undefined) throw new MalformedPage('it comes twice');
    parts[index] = part;
    const firstReference = this.#references.length;
    const reader = new PageReader(bytes);
    const view = viewOf(bytes);
    const expected = inlineEntriesIn(reader.bytes);
    if (expected > 0) part.reserve(expected);
    while (!reader.isAtEnd) {
      if (reader.isPauseDue) yield;
      let tag = reader.byte();
      let deadlineMs = Infinity;
      if (tag === deadlineTag) {
        deadlineMs = reader.double();
        if (!Number.isFinite(deadlineMs)) throw new MalformedPage('a deadline is no number');
        tag = reader.byte();
        if (tag === deadlineTag) throw new MalformedPage('a deadline follows another one');
      }
      if (isInline(tag)) {
        addInline(part, reader.bytes, view, reader.entry(), deadlineMs);
      } else yield* this.#readSeparate(reader, part, tag, deadlineMs);
    }
    const references = this.#references.slice(firstReference).map(({ pages }) => pages);
    table.pages.written.set(partNumber(slotIndex, index), writtenPart(chunks, references));
    for (const pages of references) {
      pages.reference = { tableId: table.pages.id, slot: slotIndex, part: index };
    }
  }

  /** Reads an entry whose key or value was on the heap. */
  *#readSeparate(reader: PageReader, part: SlotPart, flags: number, deadlineMs: number): Steps {
    const key = reader.string();
    const tag = flags & tagMask;
    addKey(part, key, referenceBytes, deadlineMs);
    if ((flags & largeFlag) !== 0) this.#refer(reader, part, key, tag);
    else if (tag === largeStringTag) this.#refer(reader, part, key, 0);
    else if (tag === separateTextTag) restoreValue(part, key, reader.string());
    else if (tag === separateNumberTag) restoreValue(part, key, reader.double());
    else {
      const codec = codecWithTag(tag);
      restoreValue(part, key, yield* this.#build(codec, [yield* codec.readPart(reader, 0)]));
    }
  }

  /** Notes a key whose value follows when all pages are there. */
  #refer(reader: PageReader, part: SlotPart, key: string, tag: number): void {
    const id = reader.integer();
    if (this.#tracker.largePages.has(id)) throw new MalformedPage(`value ${id} has two keys`);
    const pages = new LargePages(tag === 0 ? 'string' : 'collection', id);
    this.#tracker.largePages.set(id, pages);
    this.#tracker.reserve(0, id);
    this.#references.push({ part, key, pages, tag });
  }

  *#resolve({ part, key, pages, tag }: Reference): Steps {
    const { slot } = part;
    pages.chunks = this.#largeChunks.get(pages.id) ?? [];
    if (tag === 0) {
      const value = this.#strings.get(pages.id);
      if (value === undefined) throw new MalformedPage(`the string ${pages.id} is missing`);
      this.#strings.delete(pages.id);
      restoreValue(part, key, value);
      slot.largeStrings ??= [];
      const strings = (slot.largeStrings[part.index] ?? new NameMap()) as NameMap<LargeString>;
      slot.largeStrings[part.index] = strings.set(key, { value, pages });
      return;
    }
    const codec = codecWithTag(tag);
    const bytes = this.#collectionParts.get(pages.id) ?? [];
    const parts: Part[] = [];
    for (let i = 0; i < bytes.length; i++) {
      const page = bytes[i];
      if (page === undefined) throw new MalformedPage(`part ${i} of value ${pages.id} is missing`);
      parts.push(yield* codec.readPart(new PageReader(page), i));
      yield;
    }
    this.#collectionParts.delete(pages.id);
    if (parts.length < 2) throw new MalformedPage(`parts of value ${pages.id} are missing`);
    const collection = yield* this.#build(codec, parts);
    this.#tracker.assignPages(collection, pages);
    restoreValue(part, key, collection);
  }

  *#build(codec: CollectionCodec, parts: readonly Part[]): Steps<Collection> {
    const collection = yield* buildCollection(codec, parts);
    collection.trackBy(this.#tracker);
    return collection;
  }
}

/** The entries of a page before the first one that was on the heap. Damage only miscounts them. */
function inlineEntriesIn(bytes: Latin1Buffer): number {
  let count = 0;
  for (let at = 0; at + entryHeaderBytes <= bytes.length;) {
    if (bytes[at] === deadlineTag) at += deadlineItemBytes;
    else if (!isInline(bytes[at] as number)) break;
    else {
      at = entryEnd(bytes, at);
      count++;
    }
  }
  return count;
}

/** Adds an entry that is whole in the page. Most need no change, and their key no string. */
function addInline(
  part: SlotPart,
  bytes: Latin1Buffer,
  view: DataView,
  at: number,
  deadlineMs: number,
): void {
  const { table, index } = part.slot;
  const from = valueStart(bytes, at);
  const end = entryEnd(bytes, at);
  if (deadlineMs === Infinity && table.tracker.isCompact) {
    const hash = keyHashOfBytes(bytes, at + entryHeaderBytes, from, table.hashSeed);
    if (part.addCopy(view, at, end - at, hash)) {
      table.counts.add(index, 1, deadlineMs);
      table.memory.keys++;
      return;
    }
  }
  addKey(part, readKey(bytes, at, null), end - from, deadlineMs);
  table.cursor.copy(kindAt(bytes, at), view, from, end - from);
}

/** Adds a key, and points the cursor of its table at it. */
function addKey(part: SlotPart, key: string, capacity: number, deadlineMs: number): void {
  const { table, index } = part.slot;
  const hash = keyHash(key, table.hashSeed);
  if (part.find(key, hash) >= 0) throw new MalformedPage('a key comes twice');
  part.add(key, hash, capacity, deadlineMs, deadlineMs);
  table.counts.add(index, 1, deadlineMs);
  table.memory.keyAdded(key);
}

/** Gives a key its value, in the most compact form that the revision allows. */
function restoreValue(part: SlotPart, key: string, value: Value): void {
  const { table } = part.slot;
  const { cursor } = table;
  part.seek(key, keyHash(key, table.hashSeed));
  let kind = table.kindOf(value);
  if (kind === openKind) kind = packedLengthOf(value as Collection) < 0 ? heapKind : packedKind;
  cursor.write(kind, roomFor(value, kind), value);
  if (!isOnHeap(kind)) return;
  cursor.setDeadlines(cursor.deadlineMs, Math.min(cursor.deadlineMs, firstFieldDeadline(value)));
  table.memory.valueAdded(value as string | Collection);
  part.mayUseHeap = true;
  table.largest.note(part.slot.index, key, nominalValueBytes(value as string | Collection));
  if (!table.tracker.isCompact) table.open.leftOnHeap();
}

/** An empty first part has no page. */
function restoreSlot(slot: Slot, parts: readonly (SlotPart | undefined)[]): void {
  slot.restore(
    Array.from(parts, (part, i) => {
      if (part !== undefined) return part;
      if (i === 0) return new SlotPart(slot, 0);
      throw new MalformedPage(`part ${i} of slot ${slot.index} is missing`);
    }),
  );
}
