import { entryEnd, readKey, valueStart } from '../slot/entry.ts';
import { isInline, readInline } from '../slot/inline-value.ts';
import type { Value } from '../value.ts';
import { buildCollection, codecWithTag } from './codecs/collection-codecs.ts';
import type { Page } from './keyspace-cut.ts';
import { checkPageVersion, readHeader } from './keyspace-header.ts';
import type { KeyspaceHeader } from './keyspace-header.ts';
import { namedPageError } from './named-page-error.ts';
import { joinedBytes, joinedText, PageChunks } from './page-chunks.ts';
import { parsePageKey } from './page-key.ts';
import { MalformedPage, PageReader } from './page-reader.ts';
import { lastChunk, pageHeaderBytes } from './page-writer.ts';
import {
  deadlineTag,
  largeFlag,
  largeStringTag,
  separateNumberTag,
  separateTextTag,
  tagMask,
} from './page-tags.ts';
import { finish } from './steps.ts';

/** A value that has its own pages. */
export class LargeValue {
  readonly id: number;
  /** The tag of the collection's codec; 0 for a string. */
  readonly tag: number;

  constructor(id: number, tag: number) {
    this.id = id;
    this.tag = tag;
  }
}

/** A key of a checkpoint. */
export interface StoredKey {
  readonly database: number;
  readonly key: string;
  readonly deadlineMs: number | null;
  readonly value: Value | LargeValue;
}

/** The id of the large value that a page belongs to. Null for a page with keys. */
export function largeValueOfPage(name: string): number | null {
  const key = parsePageKey(name)?.key;
  return key === undefined || key.kind === 'k' ? null : key.id;
}

/**
 * Reads the keys of a checkpoint page by page, without building a keyspace. So a checkpoint can be
 * larger than the memory. Damage raises the same errors as in `KeyspaceLoader`.
 */
export class KeyReader {
  readonly #header: KeyspaceHeader;
  readonly #chunks = new PageChunks();
  readonly #keys = new Map<number, number>();

  constructor(header: Uint8Array) {
    try {
      this.#header = readHeader(header);
    } catch (error) {
      throw namedPageError('its header', error);
    }
  }

  /** The log's clock at the checkpoint, in Unix ms. */
  get appliedMs(): number {
    return this.#header.appliedMs;
  }

  /** The number of keys with and without a deadline, by database. */
  get databases(): readonly { readonly keys: number; readonly expiring: number }[] {
    return this.#header.databases;
  }

  /** The keys of a page. None while other pages of the same slot part are missing. */
  *keysOf({ key: name, data }: Page): Generator<StoredKey, void, undefined> {
    try {
      const parsed = parsePageKey(name);
      if (parsed?.key.kind !== 'k') throw new MalformedPage('it holds no keys');
      const { table } = parsed.key;
      const database = this.#header.databases.findIndex(({ tableId }) => tableId === table);
      if (database === -1) throw new MalformedPage('its table is not in the header');
      const chunks = this.#add(this.#chunks, { key: name, data });
      if (chunks === null) return;
      const reader = new PageReader(finish(joinedBytes(chunks)));
      let count = 0;
      while (!reader.isAtEnd) {
        yield readStoredKey(reader, database);
        count++;
      }
      this.#keys.set(database, (this.#keys.get(database) ?? 0) + count);
    } catch (error) {
      throw namedPageError(`page ${name}`, error);
    }
  }

  /** Builds a large value from all of its pages, in any order. */
  readLargeValue({ id, tag }: LargeValue, pages: Iterable<Page>): Value {
    try {
      const waiting = new PageChunks();
      const parts: Uint8Array[] = [];
      for (const page of pages) {
        const chunks = this.#add(waiting, page);
        if (chunks === null) continue;
        if (tag === 0) return finish(joinedText(chunks));
        const key = parsePageKey(page.key)?.key;
        if (key?.kind === 'c') parts[key.part] = finish(joinedBytes(chunks));
      }
      if (tag === 0 || parts.length < 2 || parts.includes(undefined as never)) {
        throw new MalformedPage('pages are missing');
      }
      const codec = codecWithTag(tag);
      const read = parts.map((bytes, i) => finish(codec.readPart(new PageReader(bytes), i)));
      return finish(buildCollection(codec, read));
    } catch (error) {
      throw namedPageError(`value ${id}`, error);
    }
  }

  /** Call it after the last page. Throws when keys are missing. */
  end(): void {
    this.#header.databases.forEach(({ keys }, database) => {
      const found = this.#keys.get(database) ?? 0;
      if (found === keys) return;
      const error = new MalformedPage(`database ${database} has ${found} keys instead of ${keys}`);
      throw namedPageError('the set of its pages', error);
    });
  }

  #add(waiting: PageChunks, { key, data }: Page): readonly Uint8Array[] | null {
    const parsed = parsePageKey(key);
    if (parsed === null) throw new MalformedPage('its name is not one of a page');
    if (data.length < pageHeaderBytes) throw new MalformedPage('it ends too early');
    checkPageVersion(data[0]);
    const payload = data.subarray(pageHeaderBytes);
    return waiting.add(parsed.base, parsed.chunk, data[1] === lastChunk, payload);
  }
}

function readStoredKey(reader: PageReader, database: number): StoredKey {
  let tag = reader.byte();
  let deadlineMs: number | null = null;
  if (tag === deadlineTag) {
    deadlineMs = reader.double();
    tag = reader.byte();
  }
  if (isInline(tag)) {
    const at = reader.entry();
    const { bytes } = reader;
    const value = readInline(tag, bytes, valueStart(bytes, at), entryEnd(bytes, at));
    return { database, key: readKey(bytes, at, null), deadlineMs, value };
  }
  const key = reader.string();
  return { database, key, deadlineMs, value: readSeparateValue(reader, tag) };
}

function readSeparateValue(reader: PageReader, flags: number): Value | LargeValue {
  const tag = flags & tagMask;
  if ((flags & largeFlag) !== 0) return new LargeValue(reader.integer(), tag);
  if (tag === largeStringTag) return new LargeValue(reader.integer(), 0);
  if (tag === separateTextTag) return reader.string();
  if (tag === separateNumberTag) return reader.double();
  const codec = codecWithTag(tag);
  return finish(buildCollection(codec, [finish(codec.readPart(reader, 0))]));
}
