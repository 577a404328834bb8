import { PagedLeaf } from '@kiwi/datatypes';
import type { Pager, Part, PartOwner } from '@kiwi/datatypes';
import type { Section } from '@kiwi/runs';
import type { HeapValue } from '../../arena/heap-values.ts';
import { MalformedPage, namedPageError, PageReader } from '../../pages/page-reader.ts';
import { finish } from '../../pages/steps.ts';
import type { CollectionCodec } from '../../types/collection-codec.ts';
import { buildCollection, codecWithTag } from '../../types/value-types.ts';
import { isPageable } from '../../value.ts';
import type { PageableCollection } from '../../value.ts';
import { partBytesOf } from '../format/key-record.ts';
import type { LargeReference } from '../format/key-record.ts';
import { partKey, partPlace } from '../format/sections.ts';
import { chunkCountFor, chunkOf, chunkPosition, readDirectory, writeChunk } from './directory.ts';
import type { Directory } from './directory.ts';
import { LeafCache } from './leaf-cache.ts';
import type { LeafWriter } from './leaf-cache.ts';
import { PartWriter } from './part-records.ts';

/** A smaller list or stream moves as a whole, which takes fewer reads. */
const pagedPartsMin = 8;
const pagedBytesMin = 256 * 1024;

/** The epoch of a part that is newer than the directory. No cut ever reaches it. */
const changedEpoch = 2 ** 30 - 1;

/** Whether the value of this reference is read leaf by leaf. */
export function isPaged({ tag, parts }: LargeReference): boolean {
  return tag !== 0 && parts >= pagedPartsMin && codecWithTag(tag).readOutline !== undefined;
}

export function shouldBePaged(value: HeapValue): value is PageableCollection {
  if (!isPageable(value) || value.partCount === 1) return false;
  return value.partCount >= pagedPartsMin || value.memoryBytes >= pagedBytesMin;
}

/** What the paged values of one store share. */
export class Paging {
  readonly leaves = new LeafCache();
  /** The values whose directory is newer than its records. */
  readonly changed = new Set<PagedValue>();
  /** The number of leaves that were read. */
  loadedLeaves = 0;
  #writer: PartWriter | null = null;

  get writer(): PartWriter {
    return (this.#writer ??= new PartWriter());
  }

  /** Brings all records up to date. A cut then needs nothing from these values. */
  writeChanges(): void {
    this.leaves.writeChanged();
    for (const value of this.changed) value.writeDirectory();
  }
}

/**
 * Reads a paged value outside a keyspace, for reading only. Few of its leaves are in memory at a
 * time, and the section must stay readable.
 */
export function readPagedValue(section: Section, reference: LargeReference): PageableCollection {
  return new PagedValue(new Paging(), section, reference).read();
}

/**
 * The records of a list or stream whose leaves load one by one. The numbers of parts change when a
 * part is removed, but a part keeps its record, so removing a leaf reads and moves no other. The
 * directory connects both numbers, and has the order of the leaves.
 */
export class PagedValue implements Pager, LeafWriter<PagedLeaf> {
  readonly epoch = changedEpoch;
  readonly loaded = new Set<PagedLeaf>();
  readonly #paging: Paging;
  readonly #section: Section;
  readonly #reference: LargeReference;
  readonly #codec: CollectionCodec;
  #value!: PageableCollection;
  /** The record of each part. */
  #records: number[] = [];
  /** The unused numbers of records below `#recordsEnd`. */
  #free: number[] = [];
  #recordsEnd = 0;
  #storedChunks = 0;
  readonly #changedParts = new Set<Part>();
  readonly #changedChunks = new Set<number>();

  constructor(paging: Paging, section: Section, reference: LargeReference) {
    this.#paging = paging;
    this.#section = section;
    this.#reference = reference;
    this.#codec = codecWithTag(reference.tag);
  }

  /** What the reference must give as `parts`. It is above the number of every record. */
  get partsBound(): number {
    return Math.max(this.#recordsEnd, pagedPartsMin);
  }

  /** Reads the directory. @throws MalformedPage, or what the section throws */
  read(): PageableCollection {
    const readRecord = (record: number) => this.#readRecord(record);
    const stored = readDirectory(this.#section, this.#reference.id, this.#codec, readRecord);
    const { parts, records } = stored ?? this.#outlineRecords();
    this.#useRecords(records);
    for (const part of parts) if (part instanceof PagedLeaf) part.pager = this;
    this.#value = finish(buildCollection(this.#codec, parts)) as PageableCollection;
    this.#value.pageBy(this);
    if (stored === null) this.#changeAllChunks();
    else this.#storedChunks = chunkCountFor(records.length);
    return this.#value;
  }

  /** Takes over a value that has just been written as a whole. */
  adopt(value: PageableCollection): void {
    const parts = value.parts();
    this.#value = value;
    this.#useRecords(parts.map(({ index }) => index));
    for (const part of parts) {
      if (!(part instanceof PagedLeaf)) continue;
      this.#paging.leaves.forget(part);
      part.unload();
      part.pager = this;
    }
    value.pageBy(this);
    this.#changeAllChunks();
  }

  use(leaf: PagedLeaf, willChange: boolean): void {
    const { leaves } = this.#paging;
    if (leaves.use(leaf, willChange)) return;
    leaves.makeRoom();
    try {
      leaf.fill(this.#readRecord(this.#records[leaf.index] as number) as PagedLeaf);
    } catch (error) {
      const cause = error instanceof RangeError ? new MalformedPage(error.message) : error;
      throw namedPageError(`value ${this.#reference.id}`, cause);
    }
    leaves.add<PagedLeaf>(leaf, this, willChange);
    this.#paging.loadedLeaves++;
  }

  touch(_: PartOwner, part: Part): void {
    part.epoch = changedEpoch;
    this.#changedParts.add(part);
    this.#paging.changed.add(this);
  }

  added(part: Part): void {
    this.#records.push(this.#free.pop() ?? this.#recordsEnd++);
    if (!(part instanceof PagedLeaf)) return;
    part.pager = this;
    this.#paging.leaves.add<PagedLeaf>(part, this, true);
  }

  removed(part: Part): void {
    const records = this.#records;
    const record = records[part.index] as number;
    records[part.index] = records.at(-1) as number;
    records.pop();
    this.#free.push(record);
    this.#deleteRecord(record);
    this.#changedParts.delete(part);
    if (!(part instanceof PagedLeaf)) return;
    this.#paging.leaves.forget(part);
    part.pager = null;
  }

  writeLeaf(part: Part): void {
    const record = this.#records[part.index] as number;
    const content = this.#value.contentOf(part, record);
    this.#paging.writer.writePart(this.#section, this.#reference.id, record, this.#value, content);
  }

  /** Writes the changed outlines, and the changed parts that always stay in memory. */
  writeDirectory(): void {
    if (!this.#paging.changed.delete(this)) return;
    const { id } = this.#reference;
    const chunks = this.#changedChunks.add(0);
    for (const part of this.#changedParts) {
      // A removed part may still be touched as the neighbour of another.
      if (this.#value.partAt(part.index) !== part) continue;
      if (!(part instanceof PagedLeaf)) this.writeLeaf(part);
      chunks.add(chunkOf(part.index));
      part.epoch = 0;
    }
    const count = chunkCountFor(this.#records.length);
    for (const chunk of chunks) {
      if (chunk >= count) continue;
      writeChunk(this.#paging.writer, this.#section, id, chunk, this.#value, this.#records);
    }
    this.#keepChunks(count);
    this.#changedParts.clear();
    chunks.clear();
  }

  /** Must be called before the value leaves memory. */
  unload(): void {
    for (const leaf of this.loaded) this.#paging.leaves.unload(leaf);
    this.writeDirectory();
  }

  /** Stops following the value, without writing it. */
  forget(): void {
    this.#paging.changed.delete(this);
    for (const leaf of this.loaded) this.#paging.leaves.forget(leaf);
  }

  /** Deletes all records. */
  delete(): void {
    this.forget();
    for (const record of this.#records) this.#deleteRecord(record);
    this.#keepChunks(0);
  }

  /** A value that was written as a whole has no directory yet. Its records have the outlines. */
  #outlineRecords(): Directory {
    const records = Array.from({ length: this.#reference.parts }, (_, record) => record);
    const parts = records.map((record) => {
      const part = this.#readRecord(record);
      if (part instanceof PagedLeaf) part.unload();
      return part;
    });
    return { parts, records };
  }

  #useRecords(records: number[]): void {
    this.#records = records;
    this.#recordsEnd = records.reduce((end, record) => Math.max(end, record + 1), 0);
    const isUsed = new Uint8Array(this.#recordsEnd);
    for (const record of records) isUsed[record] = 1;
    for (let record = this.#recordsEnd - 1; record >= 0; record--) {
      if (isUsed[record] === 0) this.#free.push(record);
    }
  }

  #changeAllChunks(): void {
    const count = chunkCountFor(this.#records.length);
    for (let chunk = 0; chunk < count; chunk++) this.#changedChunks.add(chunk);
    this.#paging.changed.add(this);
  }

  #keepChunks(count: number): void {
    for (let chunk = count; chunk < this.#storedChunks; chunk++) {
      this.#section.delete(...chunkPosition(this.#reference.id, chunk));
    }
    this.#storedChunks = count;
  }

  #readRecord(record: number): Part {
    const { id } = this.#reference;
    const found = this.#section.get(partPlace(id, record), partKey(id, record));
    if (found === null) throw new MalformedPage(`part ${record} is missing`);
    const reader = new PageReader(found.bytes.subarray(found.from, found.to));
    return finish(this.#codec.readPart(reader, record));
  }

  #deleteRecord(record: number): void {
    const { id } = this.#reference;
    this.#section.delete(partPlace(id, record), partKey(id, record), partBytesOf(this.#reference));
  }
}
