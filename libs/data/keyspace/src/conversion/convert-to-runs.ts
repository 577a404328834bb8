import { packedLengthOf, packValue } from '@kiwi/datatypes';
import { RunBuilder } from '@kiwi/runs';
import type { Pace, PageSink, Section } from '@kiwi/runs';
import type { Latin1Buffer } from '../arena/bytes.ts';
import type { HeapValue } from '../arena/heap-values.ts';
import type { DiskSettings } from '../disk/disk-settings.ts';
import { KeyRecord } from '../disk/format/key-record.ts';
import { isRunsHeader, writeRunsHead } from '../disk/format/runs-header.ts';
import type { TableSummary } from '../disk/format/runs-header.ts';
import { deadlineKey, partKey, partPlace, sectionsOf } from '../disk/format/sections.ts';
import { writeIfHuge } from '../disk/large/huge-keys.ts';
import type { ElementRecords } from '../disk/large/element-records.ts';
import { indexedBytesMin, indexedCopy, shouldBeIndexed } from '../disk/large/indexing.ts';
import { referenceTo } from '../disk/large/large-values.ts';
import { PartWriter } from '../disk/large/part-records.ts';
import { inlineTextMax, numberBytes, numberKind, packedKind, textKind } from '../entries/entry.ts';
import { keySlot } from '../key-slot.ts';
import type { Steps } from '../pages/steps.ts';
import { LargeValue } from '../reading/large-value.ts';
import type { NamedPages, StoredKey } from '../reading/large-value.ts';
import { describeCheckpoint, readKeys } from '../reading/read-keys.ts';
import { revision } from '../revision.ts';
import type { Revision } from '../revision.ts';
import { KeyCounts } from '../table/key-counts.ts';
import type { IndexedCollection, Value } from '../value.ts';
import { indexParts, unreadRecords } from './index-parts.ts';

const mebibyte = 1024 * 1024;
/** Records are written when they take this share of the budget, within these limits. */
const spillShare = 1 / 4;
const spillBytesMin = mebibyte;
const spillBytesMax = 64 * mebibyte;
/** Keys take more room in memory than in pages, and for a while they are records as well. */
const loadedShareMax = 1 / 2;
/** A list or stream with this many parts may not fit into memory. */
const copiedPartsMin = 64;
/** The same for a hash, set or sorted set, whose parts have no limit in bytes. */
const indexedPartsMin = 16;

export interface ConversionPace extends Pace {
  run<T>(steps: Steps<T>): Promise<T>;
}

/**
 * Whether a checkpoint of this size must become runs without being loaded. One from before the
 * third revision never does, because the entries after it depend on the order of its keys.
 */
export function needsConversion(
  header: Uint8Array,
  bytes: number,
  { memoryBytes }: DiskSettings,
): boolean {
  if (memoryBytes === null || bytes <= memoryBytes * loadedShareMax) return false;
  return !isRunsHeader(header) && describeCheckpoint(header).isCompact;
}

/**
 * Writes the keys of a checkpoint as runs, and resolves with their header. It holds a share of the
 * budget in memory, and one large value of a type that moves as a whole.
 *
 * @param from the checkpoint, with the revision of its state
 * @param sink must have no pages of runs
 */
export async function convertToRuns(
  from: { readonly header: Uint8Array; readonly pages: NamedPages; readonly revision?: Revision },
  sink: PageSink,
  pace: ConversionPace,
  { memoryBytes, defaultBytes, limits = {} }: DiskSettings,
): Promise<Uint8Array> {
  const { appliedMs, databases } = describeCheckpoint(from.header);
  const shareBytes = (memoryBytes ?? defaultBytes) * spillShare;
  const spillBytes = Math.min(Math.max(shareBytes, spillBytesMin), spillBytesMax);
  const rules = from.revision ?? revision.third;
  const indexedMin = indexedBytesMin(memoryBytes ?? defaultBytes, rules);
  const runs = new RunBuilder({ limits });
  const tables = databases.map(({ tableId }) => new TableBuilder(runs, tableId, rules, indexedMin));
  const keepUp = async (): Promise<void> => {
    if (runs.dirtyBytes >= 2 * spillBytes) await runs.spill(sink, pace);
    if (pace.over) await pace.yield();
  };
  let lastSlot = -1;
  for await (const keys of readKeys(from.header, from.pages)) {
    for (const { database, key, deadlineMs, value } of keys) {
      const slot = keySlot(key);
      // The keys of a slot come in no order, so a spill among them begins another run.
      const dueBytes = slot === lastSlot ? 2 * spillBytes : spillBytes;
      if (runs.dirtyBytes >= dueBytes) await runs.spill(sink, pace);
      lastSlot = slot;
      const table = tables[database] as TableBuilder;
      if (value instanceof LargeValue && rules >= revision.fourth && isIndexedInParts(value)) {
        await table
          .index(slot, key, value, deadlineMs ?? Infinity, keepUp)
          .catch((error: unknown) => {
            throw value.named(error);
          });
        continue;
      }
      if (isCopied(value)) {
        await table
          .copy(slot, key, value, deadlineMs ?? Infinity, keepUp)
          .catch((error: unknown) => {
            throw value.named(error);
          });
        continue;
      }
      const whole = value instanceof LargeValue ? await value.load((one) => pace.run(one)) : value;
      table.add(slot, key, whole, deadlineMs ?? Infinity);
    }
    if (pace.over) await pace.yield();
  }
  return Buffer.concat([writeRunsHead(appliedMs, tables), await runs.finish(sink, pace)]);
}

function isCopied(value: StoredKey['value']): value is LargeValue & { type: 'list' | 'stream' } {
  if (!(value instanceof LargeValue)) return false;
  return (value.type === 'list' || value.type === 'stream') && value.partCount >= copiedPartsMin;
}

function isIndexedInParts({ type, partCount }: LargeValue): boolean {
  return (type === 'hash' || type === 'set' || type === 'zset') && partCount >= indexedPartsMin;
}

/** About the memory of a leaf beyond its record. The next change of the value counts exactly. */
const loadedPartBytes = 200;

type Sink = Pick<Section, 'put'>;

/** Turns keys into the records that a table on disk would write for them. */
class TableBuilder implements TableSummary {
  readonly tableId: number;
  readonly counts = new KeyCounts();
  logicalBytes = 0;
  lastLargeId = 0;
  readonly #keys: Sink;
  readonly #firstDeadlines: Sink;
  readonly #parts: Sink;
  readonly #record = new KeyRecord();
  readonly #inline = Buffer.alloc(inlineTextMax) as Latin1Buffer;
  readonly #elements: Sink;
  readonly #revision: Revision;
  readonly #indexedBytesMin: number;
  #partWriter: PartWriter | null = null;

  constructor(runs: RunBuilder, tableId: number, rules: Revision, indexedMin: number) {
    const names = sectionsOf(tableId);
    this.#revision = rules;
    this.#indexedBytesMin = indexedMin;
    this.#elements = runs.section(names.elements);
    this.tableId = tableId;
    this.#keys = runs.section(names.keys);
    this.#firstDeadlines = runs.section(names.firstDeadlines);
    this.#parts = runs.section(names.parts);
  }

  /** A deadline of Infinity means none. */
  add(slotIndex: number, key: string, value: Value, deadlineMs: number): void {
    this.#addRecord(slotIndex, key, this.#recordOf(value, deadlineMs));
  }

  /**
   * Adds a list or stream without holding it in memory. Its first load makes its directory.
   *
   * @param written called after each part
   */
  async copy(
    slotIndex: number,
    key: string,
    value: LargeValue,
    deadlineMs: number,
    written: () => Promise<void>,
  ): Promise<void> {
    const id = ++this.lastLargeId;
    const { tag, partCount: parts } = value;
    let bytes = parts * loadedPartBytes;
    for (let number = 0; number < parts; number++) {
      const part = await value.bytesOf(number);
      const capacity = this.#parts.put(partPlace(id, number), partKey(id, number), part.length);
      capacity.bytes.set(part, capacity.from);
      bytes += part.length;
      await written();
    }
    const reference = { tag, id, parts, bytes, fieldMs: Infinity };
    this.#addRecord(slotIndex, key, this.#record.setLarge(deadlineMs, reference));
  }

  /** Works like {@link copy} for a hash, set or sorted set. */
  async index(
    slotIndex: number,
    key: string,
    value: LargeValue,
    deadlineMs: number,
    written: () => Promise<void>,
  ): Promise<void> {
    const records = unreadRecords(this.#elements, ++this.lastLargeId);
    const indexed = await indexParts(value, records, written);
    this.#addRecord(slotIndex, key, this.#indexedRecordOf(indexed, records, deadlineMs));
  }

  #indexedRecordOf(value: IndexedCollection, records: ElementRecords, deadlineMs: number) {
    value.writeHeader();
    records.releaseAll();
    return this.#record.setLarge(deadlineMs, referenceTo(this.lastLargeId, value), this.#revision);
  }

  #addRecord(slotIndex: number, key: string, record: KeyRecord): void {
    record.write(this.#keys, slotIndex, key);
    const { firstDeadlineMs, deadlineMs, large } = record;
    if (large !== null) writeIfHuge(this.#parts, key, large);
    if (firstDeadlineMs !== Infinity)
      this.#firstDeadlines.put(firstDeadlineMs, deadlineKey(key, firstDeadlineMs, deadlineMs), 0);
    this.counts.add(slotIndex, 1, deadlineMs);
    this.logicalBytes += record.logicalBytes(key);
  }

  #recordOf(value: Value, deadlineMs: number): KeyRecord {
    const bytes = this.#inline;
    if (typeof value === 'number') {
      bytes.writeDoubleLE(value, 0);
      return this.#record.set(numberKind, deadlineMs, bytes, 0, numberBytes);
    }
    const isText = typeof value === 'string';
    const length = isText ? value.length : packedLengthOf(value);
    if (length < 0 || length > inlineTextMax) return this.#largeRecordOf(value, deadlineMs);
    if (isText) bytes.latin1Write(value, 0);
    else packValue(value, bytes, 0);
    return this.#record.set(isText ? textKind : packedKind, deadlineMs, bytes, 0, length);
  }

  #largeRecordOf(value: HeapValue, deadlineMs: number): KeyRecord {
    const id = ++this.lastLargeId;
    if (shouldBeIndexed(value, this.#indexedBytesMin)) {
      const records = unreadRecords(this.#elements, id);
      return this.#indexedRecordOf(indexedCopy(value, records), records, deadlineMs);
    }
    (this.#partWriter ??= new PartWriter()).writeValue(this.#parts, id, value);
    return this.#record.setLarge(deadlineMs, referenceTo(id, value), this.#revision);
  }
}
