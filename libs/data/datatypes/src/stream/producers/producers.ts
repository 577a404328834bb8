import { NameMap } from '../../map/name-map.ts';
import {
  heapNumberBytes,
  mapBytes,
  mapEntryBytes,
  objectBytes,
  stringBytes,
} from '../../memory/heap-bytes.ts';
import { leavesInOrder } from '../../part/leaf.ts';
import type { PartList } from '../../part/part-list.ts';
import type { Part } from '../../part/part.ts';
import { IdTree } from '../id-tree.ts';
import { compareStreamIds, streamIdMin } from '../stream-id.ts';
import type { StreamId } from '../stream-id.ts';
import type { ProducersPart, Retention } from './producers-part.ts';
import { keyOfRecord, RecordLeaf } from './record-leaf.ts';
import type { MessageRecord } from './record-leaf.ts';

/** The largest number of records in a stream. */
export const recordsMax = 10_000_000;
/** More than one, so that expired records go faster than new ones come. */
const expiredPerCall = 64;

const structureBytes = objectBytes(4) + mapBytes(0) + objectBytes(5);
const producerBytes = mapEntryBytes + mapBytes(0);
/** A record with its id, its place in the producer's map, and three items in a leaf. */
const recordBytes = objectBytes(4) + objectBytes(2) + heapNumberBytes + mapEntryBytes + 36;

/**
 * What a stream remembers of idempotent producers, to recognise a message that comes again. A
 * record expires when the time in its entry's id is older than the retention. It is invisible from
 * then on, and {@link removeExpired} frees its memory.
 */
export class Producers {
  private readonly parts: PartList;
  private readonly part: ProducersPart;
  private tree: IdTree<RecordLeaf>;
  /** The records of each producer by message, the oldest first. */
  private readonly byProducer = new NameMap<NameMap<MessageRecord>>();

  constructor(parts: PartList, part: ProducersPart) {
    this.parts = parts;
    this.part = part;
    this.tree = new IdTree(parts, new RecordLeaf());
    parts.contentBytes += structureBytes;
  }

  get retention(): Retention {
    return this.part.retention;
  }

  /** The number of messages ever recorded. */
  get added(): number {
    return this.part.added;
  }

  /** The number of messages that came again. */
  get duplicates(): number {
    return this.part.duplicates;
  }

  /** The number of records, including expired ones. */
  get size(): number {
    return this.tree.size;
  }

  /** The numbers of records that have not expired, and of their producers. */
  countsAt(nowMs: number): { records: number; producers: number } {
    const counts = { records: this.size, producers: this.byProducer.size };
    const expired = new NameMap<number>();
    for (const record of this.recordsFrom(streamIdMin)) {
      if (!this.isExpired(record, nowMs)) break;
      const count = (expired.get(record.producer) ?? 0) + 1;
      expired.set(record.producer, count);
      counts.records--;
      if (count === this.byProducer.get(record.producer)?.size) counts.producers--;
    }
    return counts;
  }

  /** The records from a key on, including expired ones; see `keyOfRecord`. */
  *recordsFrom(key: StreamId): Generator<MessageRecord, void, undefined> {
    for (let place = this.tree.seek(key); place !== null; place = this.tree.after(place)) {
      yield place.leaf.records[place.offset] as MessageRecord;
    }
  }

  /** The producers ordered by name, each with its records, the oldest first. */
  list(): (readonly [producer: string, records: readonly MessageRecord[]])[] {
    const names = [...this.byProducer.keys()].sort();
    return names.map((name) => [name, [...(this.byProducer.get(name)?.values() ?? [])]]);
  }

  /** The id of the entry that a message became; null if it is unknown or has expired. */
  find(producer: string, message: string, nowMs: number): StreamId | null {
    const record = this.byProducer.get(producer)?.get(message);
    return record === undefined || this.isExpired(record, nowMs) ? null : record.id;
  }

  /** Records a message in place of its former record, or of the producer's oldest at the limit. */
  record(producer: string, message: string, id: StreamId): void {
    const { part } = this;
    const records = this.byProducer.get(producer);
    const isFull = records !== undefined && records.size >= part.retention.recordsPerProducer;
    const replaced = records?.get(message) ?? (isFull ? records.values().next().value : undefined);
    if (replaced !== undefined) this.remove(replaced);
    this.parts.willChange(part);
    part.added = incremented(part.added);
    const record = { producer, message, id, number: part.nextRecord++ };
    const place = this.tree.placeToInsert(keyOfRecord(record));
    place.leaf.insertRecord(place.offset, record);
    this.tree.inserted(place);
    this.index(record);
  }

  countDuplicate(): void {
    this.setCounts(this.added, incremented(this.duplicates));
  }

  setCounts(added: number, duplicates: number): void {
    this.parts.willChange(this.part);
    this.part.added = added;
    this.part.duplicates = duplicates;
  }

  /** Sets the retention. A change removes all records. */
  retain(retention: Retention): void {
    const { seconds, recordsPerProducer } = this.retention;
    if (retention.seconds === seconds && retention.recordsPerProducer === recordsPerProducer)
      return;
    this.parts.willChange(this.part);
    this.part.retention = retention;
    for (const record of this.recordsFrom(streamIdMin)) this.parts.contentBytes -= bytesOf(record);
    this.parts.contentBytes -= this.byProducer.size * producerBytes;
    this.byProducer.clear();
    this.tree.drop();
    this.tree = new IdTree(this.parts, new RecordLeaf());
  }

  hasExpired(nowMs: number): boolean {
    return this.firstExpired(nowMs) !== null;
  }

  /** Removes a bounded number of expired records. */
  removeExpired(nowMs: number): void {
    for (let removed = 0; removed < expiredPerCall; removed++) {
      const record = this.firstExpired(nowMs);
      if (record === null) return;
      this.remove(record);
    }
  }

  /** Restores stored records, in steps. Throws a RangeError unless they fit together. */
  *restore(stored: readonly RecordLeaf[]): Generator<undefined, void, undefined> {
    const leaves = yield* leavesInOrder(stored);
    const records: MessageRecord[] = [];
    for (const leaf of leaves) {
      yield;
      if (leaf.size === 0 && leaves.length > 1) throw new RangeError('a part is empty');
      for (const record of leaf.records) {
        const former = records.at(-1);
        if (former && compareStreamIds(keyOfRecord(former), keyOfRecord(record)) >= 0) {
          throw new RangeError('records do not ascend');
        }
        records.push(record);
      }
    }
    for (const [i, record] of records.sort((a, b) => a.number - b.number).entries()) {
      if (i % 256 === 255) yield;
      this.restoreRecord(record);
    }
    yield* this.tree.restore(leaves);
  }

  /** Its parts, in the order in which {@link appendLeaf} builds a copy. */
  partsInOrder(): Part[] {
    return [this.part, ...this.tree.leaves()];
  }

  /** Appends the next leaf of the original. Throws a RangeError unless it fits. */
  appendLeaf(leaf: RecordLeaf): void {
    const isLast = leaf.storedNext === 0;
    for (const record of leaf.records) this.restoreRecord(record);
    this.tree.extend(leaf);
    // After XSETID, a newer record may have an earlier time, and so an earlier leaf.
    if (isLast) for (const records of this.byProducer.values()) sortByNumber(records);
  }

  private restoreRecord(record: MessageRecord): void {
    const isRepeated = this.byProducer.get(record.producer)?.has(record.message) === true;
    if (isRepeated || record.number >= this.part.nextRecord) {
      throw new RangeError('a record has the wrong message or number');
    }
    this.index(record);
  }

  private firstExpired(nowMs: number): MessageRecord | null {
    const record = this.tree.first()?.leaf.records[0];
    return record !== undefined && this.isExpired(record, nowMs) ? record : null;
  }

  private isExpired({ id }: MessageRecord, nowMs: number): boolean {
    return id.ms <= nowMs - 1000 * this.part.retention.seconds;
  }

  private index(record: MessageRecord): void {
    let records = this.byProducer.get(record.producer);
    if (records === undefined) {
      this.byProducer.set(record.producer, (records = new NameMap()));
      this.parts.contentBytes += producerBytes;
    }
    records.set(record.message, record);
    this.parts.contentBytes += bytesOf(record);
  }

  private remove(record: MessageRecord): void {
    const place = this.tree.find(keyOfRecord(record));
    if (place !== null) this.tree.remove(place);
    const records = this.byProducer.get(record.producer);
    records?.delete(record.message);
    this.parts.contentBytes -= bytesOf(record);
    if (records?.size !== 0) return;
    this.byProducer.delete(record.producer);
    this.parts.contentBytes -= producerBytes;
  }
}

/** Producers that may be read but not changed. */
export type ReadonlyProducers = Pick<
  Producers,
  | 'retention'
  | 'added'
  | 'duplicates'
  | 'size'
  | 'countsAt'
  | 'recordsFrom'
  | 'list'
  | 'find'
  | 'hasExpired'
>;

function sortByNumber(records: NameMap<MessageRecord>): void {
  const all = [...records.values()];
  if (all.every(({ number }, i) => number >= (all[i - 1]?.number ?? 0))) return;
  records.clear();
  for (const record of all.sort((a, b) => a.number - b.number)) records.set(record.message, record);
}

function bytesOf({ producer, message }: MessageRecord): number {
  return recordBytes + stringBytes(producer.length) + stringBytes(message.length);
}

/** RESTORE can set a counter to any value, and a checkpoint holds only safe integers. */
function incremented(count: number): number {
  return Math.min(count + 1, Number.MAX_SAFE_INTEGER);
}
