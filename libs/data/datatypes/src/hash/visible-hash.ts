import type { EntryItems } from '../map/packed-part.ts';
import type { MapEntry, MapPage } from '../map/partitioned-map.ts';
import type { ElementSink } from '../string/element-sink.ts';
import type { HashValue, ReadonlyHashValue } from './hash-value.ts';
import { writeString, writeStrings } from './write-strings.ts';

/**
 * A hash as it appears at a certain time: without the fields whose deadline has passed. Many
 * fields may wait for their deletion for a long time, so access by name does not depend on their
 * number. Access by position counts each of them only once.
 */
export class VisibleHash implements ReadonlyHashValue {
  readonly type = 'hash' as const;
  private readonly hash: ReadonlyHashValue;
  private readonly timeMs: number;

  constructor(hash: ReadonlyHashValue, timeMs: number) {
    this.hash = hash;
    this.timeMs = timeMs;
  }

  get size(): number {
    return this.hash.size - this.hash.dueCount(this.timeMs);
  }

  get peaks() {
    return this.hash.peaks;
  }

  get memoryBytes(): number {
    return this.hash.memoryBytes;
  }

  get heapBytes(): number {
    return this.hash.heapBytes;
  }

  get usageBytes(): number {
    return this.hash.usageBytes;
  }

  get expiring(): number {
    return this.hash.expiring - this.hash.dueCount(this.timeMs);
  }

  get firstDeadline(): number {
    return this.hash.firstDeadline;
  }

  dueCount(timeMs: number): number {
    return this.hash.dueCount(timeMs);
  }

  get(field: string): string | undefined {
    return this.isDue(field) ? undefined : this.hash.get(field);
  }

  lengthOf(field: string): number | undefined {
    return this.isDue(field) ? undefined : this.hash.lengthOf(field);
  }

  has(field: string): boolean {
    return !this.isDue(field) && this.hash.has(field);
  }

  deadlineOf(field: string): number | undefined {
    return this.isDue(field) ? undefined : this.hash.deadlineOf(field);
  }

  forEach(visit: (value: string, field: string) => void): void {
    // An entry reads a long value only when it is used.
    for (const entry of this.hash.entries()) if (!this.isDue(entry[0])) visit(entry[1], entry[0]);
  }

  forEachField(visit: (field: string) => void): void {
    this.hash.forEachField((field) => {
      if (!this.isDue(field)) visit(field);
    });
  }

  writeValue(field: string, sink: ElementSink): boolean {
    return writeString(this.get(field), sink);
  }

  writeAll(items: EntryItems, sink: ElementSink): void {
    writeStrings(this, items, sink);
  }

  *entries(): Generator<MapEntry<string>, void, undefined> {
    for (const entry of this.hash.entries()) if (!this.isDue(entry[0])) yield entry;
  }

  partSizes(): number[] {
    return this.hash.partSizes(this.timeMs);
  }

  *entriesOfPart(index: number): Generator<MapEntry<string>, void, undefined> {
    for (const entry of this.hash.entriesOfPart(index)) if (!this.isDue(entry[0])) yield entry;
  }

  entriesAt(positions: readonly number[]): MapEntry<string>[] {
    const found: MapEntry<string>[] = [];
    let position = 0;
    this.partSizes().forEach((size, index) => {
      if ((positions[found.length] ?? Infinity) >= position + size) position += size;
      else {
        for (const entry of this.entriesOfPart(index)) {
          if (positions[found.length] === position++) found.push(entry);
        }
      }
    });
    return found;
  }

  scan(cursor: number, count: number): MapPage<string> {
    const page = this.hash.scan(cursor, count);
    return { next: page.next, entries: page.entries.filter(([field]) => !this.isDue(field)) };
  }

  /** The copy includes the hidden fields. */
  clone(): HashValue {
    return this.hash.clone();
  }

  private isDue(field: string): boolean {
    const deadlineMs = this.hash.deadlineOf(field);
    return deadlineMs !== undefined && deadlineMs <= this.timeMs;
  }
}
