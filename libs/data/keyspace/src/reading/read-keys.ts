import type { Part } from '@kiwi/datatypes';
import { RecordStore } from '@kiwi/runs';
import type { Section } from '@kiwi/runs';
import { checkPageVersion, readHeader } from '../checkpoint/keyspace-header.ts';
import type { KeyspaceHeader } from '../checkpoint/keyspace-header.ts';
import { joinedBytes } from '../checkpoint/page-chunks.ts';
import { collectionPage, parsePageKey, stringPage } from '../checkpoint/page-key.ts';
import {
  deadlineTag,
  largeFlag,
  largeStringTag,
  separateNumberTag,
  separateTextTag,
  tagMask,
} from '../checkpoint/part-content.ts';
import { KeyRecord } from '../disk/format/key-record.ts';
import type { LargeReference } from '../disk/format/key-record.ts';
import { isRunsHeader, readRunsHeader } from '../disk/format/runs-header.ts';
import type { RunsHeader } from '../disk/format/runs-header.ts';
import { partKey, partPlace, sectionsOf } from '../disk/format/sections.ts';
import { ElementRecords } from '../disk/large/element-records.ts';
import { isIndexed } from '../disk/large/indexing.ts';
import { LeafCache } from '../disk/large/leaf-cache.ts';
import { isPaged, readPagedValue } from '../disk/large/paged-value.ts';
import { PartWriter } from '../disk/large/part-records.ts';
import { entryEnd, isInline, readInline, readKey, valueStart } from '../entries/entry.ts';
import { MalformedPage, namedPageError, PageReader } from '../pages/page-reader.ts';
import { lastChunk, pageHeaderBytes } from '../pages/page-writer.ts';
import { finish } from '../pages/steps.ts';
import { buildCollection, codecWithTag } from '../types/value-types.ts';
import type { PageableCollection, Value } from '../value.ts';
import { LargeValue } from './large-value.ts';
import type { KeyBatches, NamedPages, StoredKey } from './large-value.ts';

/**
 * What the header of a checkpoint of either form says about its keys.
 *
 * @throws StorageError if it is damaged, or of another release
 */
export function describeCheckpoint(header: Uint8Array): KeyspaceHeader {
  return inHeader(() => readHeader(header));
}

/**
 * Reads all keys of a checkpoint of either form in small batches, in the order of databases and
 * slots. It builds no keyspace, so the checkpoint may be larger than the memory. Damage raises a
 * `StorageError`. So does the end, if the keys do not add up to the numbers in the header.
 */
export async function* readKeys(header: Uint8Array, pages: NamedPages): KeyBatches {
  const described = describeCheckpoint(header);
  const runs = isRunsHeader(header) ? inHeader(() => readRunsHeader(header)) : null;
  const found = described.databases.map(() => ({ keys: 0, expiring: 0 }));
  const batches = runs === null ? keysOfParts(described, pages) : keysOfRuns(runs, pages);
  for await (const batch of batches) {
    for (const { database, deadlineMs } of batch) {
      const counts = found[database] as (typeof found)[number];
      counts.keys++;
      if (deadlineMs !== null) counts.expiring++;
    }
    yield batch;
  }
  for (const [database, expected] of described.databases.entries()) {
    for (const what of ['keys', 'expiring'] as const) {
      const count = found[database]?.[what];
      if (count === expected[what]) continue;
      const things = what === 'keys' ? 'keys' : 'deadlines';
      const text = `database ${database} has ${count} ${things} instead of ${expected[what]}`;
      throw namedPageError('the set of its pages', new MalformedPage(text));
    }
  }
}

function inHeader<T>(read: () => T): T {
  try {
    return read();
  } catch (error) {
    throw namedPageError('its header', error);
  }
}

/** Pages are small and lie anywhere in the files, so several are read at once. */
const partsPerRead = 8;

interface SlotPartPages {
  readonly database: number;
  readonly slot: number;
  /** The name without the number of the chunk. */
  readonly base: string;
}

/** The keys of a checkpoint of parts, one part of a slot at a time. */
async function* keysOfParts(header: KeyspaceHeader, pages: NamedPages): KeyBatches {
  const parts = slotPartsOf(header, pages);
  for (let at = 0; at < parts.length; at += partsPerRead) {
    const next = parts.slice(at, at + partsPerRead);
    const contents = await Promise.all(next.map(({ base }) => readContent(pages, base)));
    for (const [i, part] of next.entries()) yield keysIn(contents[i] as Uint8Array, part, pages);
  }
}

function slotPartsOf({ databases }: KeyspaceHeader, pages: NamedPages): SlotPartPages[] {
  const parts: SlotPartPages[] = [];
  for (const name of pages.names()) {
    const parsed = parsePageKey(name);
    if (parsed?.key.kind !== 'k' || parsed.chunk !== 0) continue;
    const { table, slot } = parsed.key;
    const database = databases.findIndex(({ tableId }) => tableId === table);
    if (database === -1) {
      throw namedPageError(`page ${name}`, new MalformedPage('its table is not in the header'));
    }
    parts.push({ database, slot, base: parsed.base });
  }
  return parts.sort((a, b) => a.database - b.database || a.slot - b.slot);
}

/** Joins the chunks of a part. */
async function readContent(pages: NamedPages, base: string): Promise<Uint8Array> {
  const chunks: Uint8Array[] = [];
  for (;;) {
    const name = `${base}${chunks.length}`;
    try {
      if (!pages.has(name)) throw new MalformedPage('it is missing');
      const data = await pages.readPage(name);
      if (data.length < pageHeaderBytes) throw new MalformedPage('it ends too early');
      checkPageVersion(data[0]);
      chunks.push(data.subarray(pageHeaderBytes));
      if (data[1] === lastChunk) return finish(joinedBytes(chunks));
    } catch (error) {
      throw namedPageError(`page ${name}`, error);
    }
  }
}

function keysIn(bytes: Uint8Array, part: SlotPartPages, pages: NamedPages): StoredKey[] {
  const reader = new PageReader(bytes);
  const keys: StoredKey[] = [];
  try {
    while (!reader.isAtEnd) keys.push(readStoredKey(reader, part.database, pages));
  } catch (error) {
    throw namedPageError(`page ${part.base}0`, error);
  }
  return keys;
}

function readStoredKey(reader: PageReader, database: number, pages: NamedPages): StoredKey {
  let tag = reader.byte();
  let deadlineMs: number | null = null;
  if (tag === deadlineTag) {
    deadlineMs = reader.double();
    if (!Number.isFinite(deadlineMs)) throw new MalformedPage('a deadline is no number');
    tag = reader.byte();
  }
  if (isInline(tag)) {
    const at = reader.entry();
    const { bytes } = reader;
    const value = readInline(tag, bytes, valueStart(bytes, at), entryEnd(bytes, at));
    return { database, key: readKey(bytes, at, null), deadlineMs, value };
  }
  const key = reader.string();
  return { database, key, deadlineMs, value: readSeparate(reader, tag, pages) };
}

function readSeparate(reader: PageReader, flags: number, pages: NamedPages): Value | LargeValue {
  const tag = flags & tagMask;
  if ((flags & largeFlag) !== 0) return largeCollection(reader.integer(), tag, pages);
  if (tag === largeStringTag) {
    const id = reader.integer();
    return new LargeValue(id, 0, 1, () => readContent(pages, stringPage(id)));
  }
  if (tag === separateTextTag) return reader.string();
  if (tag === separateNumberTag) return reader.double();
  const codec = codecWithTag(tag);
  return finish(buildCollection(codec, [finish(codec.readPart(reader, 0))]));
}

function largeCollection(id: number, tag: number, pages: NamedPages): LargeValue {
  let count = 0;
  while (pages.has(`${collectionPage(id, count)}0`)) count++;
  if (count < 2 || pages.has(`${collectionPage(id, count + 1)}0`)) {
    throw new MalformedPage(`parts of value ${id} are missing`);
  }
  return new LargeValue(id, tag, count, (part) => readContent(pages, collectionPage(id, part)));
}

/** The large values of one table in runs. */
class StoredParts {
  readonly #section: Section;
  readonly #elements: Section;
  readonly #pieces = new LeafCache();
  #writer: PartWriter | null = null;
  /** Only one directory is in memory, however many values the caller holds. */
  #open: { readonly id: number; readonly value: PageableCollection } | null = null;

  constructor(section: Section, elements: Section) {
    this.#elements = elements;
    this.#section = section;
  }

  /** It reads nothing yet. */
  valueOf(reference: LargeReference): LargeValue {
    const { id, tag, parts } = reference;
    if (!isPaged(reference)) {
      const records = () => new ElementRecords(this.#elements, this.#pieces, id);
      const open = isIndexed(reference) ? () => records().valueOf(value.type).open() : null;
      const value: LargeValue = new LargeValue(id, tag, parts, (n) => this.#record(id, n), open);
      return value;
    }
    const countParts = () => this.#paged(reference).partCount;
    return new LargeValue(id, tag, countParts, (number) => {
      // The record lacks the present order of the leaves, and a stream's present header.
      const value = this.#paged(reference);
      const content = value.contentOf(value.partAt(number) as Part);
      return Buffer.concat((this.#writer ??= new PartWriter()).encode(value, content));
    });
  }

  #record(id: number, number: number): Uint8Array {
    const record = this.#section.get(partPlace(id, number), partKey(id, number));
    if (record === null) throw new MalformedPage(`part ${number} is missing`);
    return record.bytes.subarray(record.from, record.to);
  }

  #paged(reference: LargeReference): PageableCollection {
    if (this.#open?.id !== reference.id) {
      this.#open = { id: reference.id, value: readPagedValue(this.#section, reference) };
    }
    return this.#open.value;
  }
}

/** Enough for the summaries of the pages that one scan has open. */
const cacheBytes = 4 * 1024 * 1024;
/** A batch ends with the record that reaches this size. Each record counts `keyBytes` more. */
const batchBytes = 256 * 1024;
const keyBytes = 100;

/** The keys of a checkpoint with runs, by a sequential scan. Its reads block. */
async function* keysOfRuns({ tables, catalog }: RunsHeader, pages: NamedPages): KeyBatches {
  const store = RecordStore.open(catalog, pages);
  store.cacheBytesMax = cacheBytes;
  for (const [database, { tableId }] of tables.entries()) {
    const { keys, parts, elements } = sectionsOf(tableId);
    const large = new StoredParts(store.section(parts), store.section(elements));
    try {
      yield* keysOfTable(database, store.section(keys), large);
    } catch (error) {
      throw namedPageError(`a key of database ${database}`, error);
    }
  }
}

function* keysOfTable(database: number, keys: Section, parts: StoredParts): Generator<StoredKey[]> {
  const record = new KeyRecord();
  let nextPlace = 0;
  let nextKey = '';
  for (;;) {
    const batch: StoredKey[] = [];
    let capacity = batchBytes;
    keys.scan(nextPlace, nextKey, (found) => {
      const { kind, deadlineMs, bytes, from, to, large } = record.read(found);
      const { key } = found;
      const value = large === null ? readInline(kind, bytes, from, to) : parts.valueOf(large);
      batch.push({ database, key, deadlineMs: deadlineMs === Infinity ? null : deadlineMs, value });
      nextPlace = found.place;
      capacity -= keyBytes + key.length + to - from;
      return capacity > 0;
    });
    const last = batch.at(-1);
    if (last === undefined) return;
    nextKey = `${last.key}\0`;
    yield batch;
  }
}
