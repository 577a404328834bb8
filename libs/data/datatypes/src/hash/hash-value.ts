import { isWithinLimits, limitsForPacking, unpackedLimits } from '../encoding/packing-limits.ts';
import { SizePeaks } from '../encoding/size-peaks.ts';
import type { SizeFigures } from '../encoding/size-peaks.ts';
import { MapPart } from '../map/map-part.ts';
import type { EntriesPart } from '../map/map-part.ts';
import { PackedPart } from '../map/packed-part.ts';
import type { EntryItems } from '../map/packed-part.ts';
import { PartitionedMap } from '../map/partitioned-map.ts';
import type { MapEntry } from '../map/partitioned-map.ts';
import {
  mapBytes,
  mapEntryBytes,
  objectBytes,
  stringBytes,
  usageBytes,
} from '../memory/heap-bytes.ts';
import type { Part } from '../part/part.ts';
import { unshared } from '../string/byte-strings.ts';
import type { ElementSink } from '../string/element-sink.ts';
import { joined, packedLength, packElement } from '../string/packed-elements.ts';
import type { Workspace } from '../string/workspace.ts';
import { FieldDeadlines } from './field-deadlines.ts';
import { writeString, writeStrings } from './write-strings.ts';

/** Number of items before the fields in a part's content; see {@link HashValue.contentOf}. */
export const hashContentHeader = 3;

/** A hash with more fields, or more bytes in its strings, is not packed into one string. */
const packedFieldsMax = 16;
const packedTextBytesMax = 1536;
/** The memory of a field and its value exceeds their length by at most this. */
const entryOverheadMax = 2 * (stringBytes(9) - 9);

/** Memory of the hash with its peaks, and of each part without its entries. */
const hashBytes = objectBytes(9) + objectBytes(2);
const hashHeapBytes = objectBytes(11) + objectBytes(2);
const partBytes = objectBytes(4);
const packedPartBytes = objectBytes(5);
/** What a deadline counts for in the figures that commands see. */
const deadlineBytes = mapEntryBytes + 32;
const usageModel = {
  valueBytes: 200,
  packedElementsMax: 16,
  packedBytesMax: 1536,
  packedElementBytes: 2,
  elementBytes: 40,
};

/**
 * The value of a Redis hash: fields and values, both byte strings. Up to 512 fields iterate in
 * insertion order. Larger hashes iterate in an arbitrary order that is the same on every node. A
 * hash in a database is never empty: whoever deletes the last field deletes the key.
 *
 * A field may have a deadline. The hash has no clock: expired fields stay until they are deleted,
 * and {@link VisibleHash} hides them. A hash without deadlines pays nothing for this feature.
 */
export class HashValue extends PartitionedMap<string> {
  /**
   * The largest size so far, for OBJECT ENCODING. The element length is that of a field or a value.
   */
  readonly peaks = new SizePeaks();
  countedBytes = 0;
  private deadlines: FieldDeadlines | null = null;
  /** Memory of the strings if each were a separate object. Not valid while `isUnpackedText`. */
  private textBytes = 0;
  /** The fields of a small hash. */
  private packed: PackedPart | null;
  /** Whether the hash came from `unpackValue`; see `unpackedLimits`. */
  private wasUnpacked = false;

  /** @param packed only for the methods of this class */
  constructor(packed = new PackedPart()) {
    super(packed);
    this.packed = packed;
  }

  /**
   * A hash of the alternating fields and values from `first` on. It equals the result of `set` for
   * each, but builds the string of a small hash only once.
   */
  static of(items: readonly string[], first = 0): HashValue {
    const end = items.length - ((items.length - first) % 2);
    let textBytes = 0;
    let longest = 0;
    let isSmall = true;
    // Only the fields before `at` are added at once: up to a repeated one, or the first beyond a
    // limit.
    let at = first;
    for (; at < end && isSmall; at += 2) {
      const field = items[at] as string;
      const value = items[at + 1] as string;
      let earlier = first;
      while (items[earlier] !== field) earlier += 2;
      if (earlier < at) break;
      textBytes += memoryOf(field) + memoryOf(value);
      longest = Math.max(longest, field.length, value.length);
      isSmall = at - first < 2 * packedFieldsMax && textBytes <= packedTextBytesMax;
    }
    let text = '';
    if (isSmall) for (let i = first; i < at; i++) text += packElement(items[i] as string);
    const hash = new HashValue(new PackedPart(joined(text, ''), isSmall ? (at - first) / 2 : 0));
    if (!isSmall) {
      hash.unpack();
      for (let i = first; i < at; i += 2) hash.exchange(items[i] as string, items[i + 1] as string);
    }
    hash.textBytes = textBytes;
    hash.peaks.raiseTo(hash.size, longest);
    for (; at < end; at += 2) hash.set(items[at] as string, items[at + 1] as string);
    return hash;
  }

  /** A hash from its {@link packedText}. */
  static unpacked(content: string | Workspace, size: number, peaks: SizeFigures): HashValue {
    const hash = new HashValue(new PackedPart(content, size));
    hash.peaks.raiseTo(peaks.entries, peaks.elementBytes);
    hash.wasUnpacked = true;
    return hash;
  }

  get type() {
    return 'hash' as const;
  }

  /** The fields and values while they are packed. */
  get packedBytes(): PackedPart | null {
    return this.packed;
  }

  /** Estimated memory in bytes. */
  get memoryBytes(): number {
    const { size, partCount, packed } = this;
    const deadlines = this.expiring * deadlineBytes;
    if (packed !== null) return hashBytes + packedPartBytes + packed.bytes + deadlines;
    const tables = partCount === 1 ? mapBytes(size) : size * mapEntryBytes;
    return hashBytes + partCount * partBytes + tables + this.textBytes + deadlines;
  }

  /** The memory on this node. A keyspace has an entry for each hash with deadlines. */
  get heapBytes(): number {
    const { packed, deadlines } = this;
    const fields =
      packed === null ? this.tableBytes + this.textBytes : packedPartBytes + packed.bytes;
    return hashHeapBytes + fields + (deadlines === null ? 0 : deadlines.heapBytes + mapEntryBytes);
  }

  /** As `memoryBytes`, but from the content alone. */
  get usageBytes(): number {
    return hashUsageBytes(this, (isSmall) => {
      if (isSmall) return this.sumOf(({ length }) => length);
      return this.isUnpackedText ? this.sumOf(memoryOf) : this.textBytes;
    });
  }

  /** The length of a field's value. A hash in pieces knows it without reading the value. */
  lengthOf(field: string): number | undefined {
    return this.get(field)?.length;
  }

  /** Works like `forEach`, but a hash in pieces reads no long value. */
  forEachField(visit: (field: string) => void): void {
    this.forEach((_, field) => visit(field));
  }

  /** Gives the value of a field to a sink. Returns false if the field does not exist. */
  writeValue(field: string, sink: ElementSink): boolean {
    return this.packed?.writeValue(field, sink) ?? writeString(this.get(field), sink);
  }

  /** Gives all fields, all values, or each field and then its value to a sink. */
  writeAll(items: EntryItems, sink: ElementSink): void {
    if (this.packed === null) writeStrings(this, items, sink);
    else this.packed.writeAll(items, sink);
  }

  /** The number of fields in each part, without those that are due at a time. */
  partSizes(timeMs: number): number[] {
    const sizes = this.parts().map(({ size }) => size);
    this.deadlines?.subtractUntil(timeMs, sizes);
    return sizes;
  }

  entriesOfPart(index: number): Iterable<MapEntry<string>> {
    return this.partAt(index) ?? [];
  }

  /**
   * Gives a copy that is built part by part at least this many parts, so that it gets the order of
   * its original. Throws a RangeError if it would need more than one further part.
   */
  extendTo(parts: number): void {
    if (!needsPart(this.partCount, parts)) return;
    if (this.packed !== null) {
      this.willChange(this.packed);
      this.unpack();
    }
    this.split();
  }

  /** Inserts or replaces a value. Returns true if the field is new. Keeps the field's deadline. */
  override set(field: string, value: string): boolean {
    const formerLength = this.replace(field, value);
    const isNew = formerLength === undefined;
    this.textBytes += stringBytes(value.length);
    this.textBytes += isNew ? stringBytes(field.length) : -stringBytes(formerLength);
    if (this.packed === null) this.packIfSmall();
    else if (this.hasOutgrown(this.packed)) this.unpack();
    const bytes = field.length > value.length ? field.length : value.length;
    const { peaks } = this;
    if (this.size > peaks.entries || bytes > peaks.elementBytes) {
      this.willChange(this.partAt(0) as Part);
      peaks.raiseTo(this.size, bytes);
    }
    if (formerLength !== value.length) this.packed?.commit();
    return isNew;
  }

  /** Deletes a field with its deadline. Returns true if it existed. */
  override delete(field: string): boolean {
    const value = this.takeOut(field);
    if (value === undefined) return false;
    this.textBytes -= stringBytes(field.length) + stringBytes(value.length);
    this.packIfSmall();
    // After the deletion, because a cut captures the part with its deadline.
    if (this.deadlines !== null) this.forgetDeadline(this.deadlines, field);
    this.packed?.commit();
    return true;
  }

  /** The deadline of a field in Unix milliseconds; undefined if it has none. */
  deadlineOf(field: string): number | undefined {
    return this.deadlines === null ? undefined : this.deadlines.get(field);
  }

  /** The earliest deadline of a field; Infinity if there is none. */
  get firstDeadline(): number {
    return this.deadlines === null ? Infinity : this.deadlines.firstDeadline();
  }

  /**
   * The field with the earliest deadline; the smallest one among equals, undefined if there is
   * none.
   */
  get firstExpiring(): string | undefined {
    return this.deadlines?.firstField();
  }

  /** The number of fields with a deadline. */
  get expiring(): number {
    return this.deadlines === null ? 0 : this.deadlines.size;
  }

  /** The number of fields whose deadline is not after a time. */
  dueCount(timeMs: number): number {
    return this.deadlines === null ? 0 : this.deadlines.countUntil(timeMs);
  }

  /** These fields, in the order of iteration. It walks the whole hash. */
  dueFields(timeMs: number): string[] {
    const fields: string[] = [];
    this.forEach((_, field) => {
      if ((this.deadlineOf(field) ?? Infinity) <= timeMs) fields.push(field);
    });
    return fields;
  }

  /** Sets the deadline of an existing field. Throws a RangeError if the field does not exist. */
  setDeadline(field: string, deadlineMs: number): void {
    const part = this.partOf(field);
    if (!part.has(field)) throw new RangeError('a deadline without a field');
    this.packed?.release();
    this.willChange(part);
    this.deadlines ??= new FieldDeadlines();
    this.deadlines.set(field, deadlineMs);
  }

  /** Removes the deadline of a field. Returns true if it had one. */
  clearDeadline(field: string): boolean {
    if (this.deadlines?.get(field) === undefined) return false;
    this.willChange(this.partOf(field));
    this.forgetDeadline(this.deadlines, field);
    return true;
  }

  /**
   * The peaks (-1 twice except in part 0), then 2 or 3, then that many items per field: the field,
   * its value and, if any field of the hash has a deadline, its deadline (Infinity for none).
   */
  override contentOf(part: Part): readonly unknown[] {
    const isFirst = part.index === 0;
    const { peaks, deadlines } = this;
    const content: unknown[] = [
      isFirst ? peaks.entries : -1,
      isFirst ? peaks.elementBytes : -1,
      deadlines === null ? 2 : 3,
    ];
    for (const [field, value] of part as EntriesPart<string>) {
      content.push(field, value);
      if (deadlines !== null) content.push(deadlines.get(field) ?? Infinity);
    }
    return content;
  }

  /**
   * Restores stored parts in steps. Throws a RangeError unless they are numbered from 0 without a
   * gap.
   */
  *restore(parts: readonly EntriesPart<string>[]): Generator<undefined, void, undefined> {
    this.takeParts(parts);
    this.packed = null;
    this.textBytes = 0;
    for (const part of parts) {
      yield;
      for (const [field, value] of part) {
        this.textBytes += stringBytes(field.length) + stringBytes(value.length);
      }
    }
    this.packUpTo(packedFieldsMax, packedTextBytesMax);
  }

  /** An independent copy with the same iteration order. */
  clone(): HashValue {
    const copy = this.isUnpackedText
      ? HashValue.unpacked(this.packedText(), this.size, this.peaks)
      : this.copyOfFields();
    copy.deadlines = this.deadlines?.copy() ?? null;
    return copy;
  }

  /** The length of {@link packedText}; -1 if the hash should not be packed. */
  packedTextBytes(): number {
    const { packed, size } = this;
    if (this.deadlines !== null) return -1;
    if (packed !== null) return packed.byteLength;
    const limits = limitsForPacking(this.wasUnpacked);
    if (!isWithinLimits(limits, size, this.textBytes - size * entryOverheadMax)) return -1;
    const bytes = this.sumOf(packedLength);
    return bytes <= limits.bytesMax ? bytes : -1;
  }

  /** The fields and values as one string. Requires that {@link packedTextBytes} is not -1. */
  packedText(): string {
    if (this.packed !== null) return this.packed.toText();
    let text = '';
    this.forEach((value, field) => (text = text + packElement(field) + packElement(value)));
    return text;
  }

  private get isUnpackedText(): boolean {
    return this.wasUnpacked && this.packed !== null;
  }

  /** The sum of a figure over all fields and values. */
  private sumOf(figureOf: (text: string) => number): number {
    let sum = 0;
    this.forEach((value, field) => (sum += figureOf(field) + figureOf(value)));
    return sum;
  }

  private copyOfFields(): HashValue {
    const copy = new HashValue();
    copy.copyFrom(this);
    copy.packed = null;
    copy.textBytes = this.textBytes;
    copy.packUpTo(packedFieldsMax, packedTextBytesMax);
    copy.peaks.raiseTo(this.peaks.entries, this.peaks.elementBytes);
    return copy;
  }

  /** Returns the length of the previous value, or undefined if the field is new. */
  private replace(field: string, value: string): number | undefined {
    const { packed } = this;
    if (packed === null) return this.exchange(field, value)?.length;
    this.willChange(packed);
    const bytesMax = this.wasUnpacked ? unpackedLimits.bytesMax : packedTextBytesMax;
    if (Math.max(field.length, value.length) <= bytesMax) return packed.put(field, value);
    this.unpack();
    return this.exchange(field, value)?.length;
  }

  private hasOutgrown({ size, byteLength }: PackedPart): boolean {
    if (this.wasUnpacked) return !isWithinLimits(unpackedLimits, size, byteLength);
    return !this.isWithin(packedFieldsMax, packedTextBytesMax);
  }

  private isWithin(fieldsMax: number, textBytesMax: number): boolean {
    return this.size <= fieldsMax && this.textBytes <= textBytesMax;
  }

  /**
   * Packs only below half the limit, so a hash near the limit does not flip between the two
   * encodings.
   */
  private packIfSmall(): void {
    this.packUpTo(packedFieldsMax / 2, packedTextBytesMax / 2);
  }

  private packUpTo(fieldsMax: number, textBytesMax: number): void {
    if (this.packed !== null || this.partCount > 1) return;
    if (!this.isWithin(fieldsMax, textBytesMax)) return;
    const packed = new PackedPart();
    this.forEach((value, field) => packed.set(field, value));
    this.replaceFirst(packed);
    this.packed = packed;
  }

  private unpack(): void {
    this.packed?.release();
    const part = new MapPart<string>(0);
    this.forEach((value, field) => part.set(unshared(field), unshared(value)));
    this.replaceFirst(part);
    this.packed = null;
    if (this.wasUnpacked) this.textBytes = this.sumOf(memoryOf);
  }

  private forgetDeadline(deadlines: FieldDeadlines, field: string): void {
    deadlines.delete(field);
    if (deadlines.size === 0) this.deadlines = null;
  }
}

/**
 * The figure of `HashValue.usageBytes`.
 *
 * @param textBytesOf the length of a small hash's strings, and the memory of a larger one's
 */
export function hashUsageBytes(
  { size, expiring }: { readonly size: number; readonly expiring: number },
  textBytesOf: (isSmall: boolean) => number,
): number {
  const textBytes = textBytesOf(size <= usageModel.packedElementsMax);
  return usageBytes(usageModel, size, textBytes) + expiring * deadlineBytes;
}

/** The check of `HashValue.extendTo`. */
export function needsPart(count: number, wanted: number): boolean {
  if (wanted > count + 1) throw new RangeError('a part is missing');
  return wanted > count;
}

function memoryOf({ length }: string): number {
  return stringBytes(length);
}

/** A hash that may be read but not changed. */
export type ReadonlyHashValue = Pick<
  HashValue,
  | 'type'
  | 'size'
  | 'peaks'
  | 'memoryBytes'
  | 'heapBytes'
  | 'usageBytes'
  | 'get'
  | 'has'
  | 'lengthOf'
  | 'forEach'
  | 'writeValue'
  | 'writeAll'
  | 'forEachField'
  | 'partSizes'
  | 'entriesOfPart'
  | 'entries'
  | 'entriesAt'
  | 'scan'
  | 'clone'
  | 'deadlineOf'
  | 'firstDeadline'
  | 'expiring'
  | 'dueCount'
>;
