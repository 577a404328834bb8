import { SizePeaks } from '../encoding/size-peaks.ts';
import { DueCounts } from '../hash/due-counts.ts';
import { HashValue, hashUsageBytes, needsPart } from '../hash/hash-value.ts';
import type { ReadonlyHashValue } from '../hash/hash-value.ts';
import { writeString, writeStrings } from '../hash/write-strings.ts';
import { MapPart } from '../map/map-part.ts';
import type { EntriesPart } from '../map/map-part.ts';
import type { EntryItems } from '../map/packed-part.ts';
import type { MapEntry, MapPage } from '../map/partitioned-map.ts';
import { stringBytes } from '../memory/heap-bytes.ts';
import { atOnce } from '../part/part.ts';
import { upToScore } from '../sorted-set/score-order.ts';
import type { ElementSink } from '../string/element-sink.ts';
import { areas } from './element-store.ts';
import { ElementTree } from './element-tree.ts';
import { HashParts } from './hash-parts.ts';
import { IndexedValue } from './indexed-value.ts';
import type { NameEntry } from './name-index.ts';

/** Works like `HashValue`. The index has the fields, and a tree has their deadlines in order. */
export class IndexedHash extends IndexedValue implements ReadonlyHashValue {
  readonly type = 'hash';
  readonly peaks = new SizePeaks();
  /** Every command asks for it, so the header has a copy. */
  firstDeadline = Infinity;
  private readonly order = new HashParts(this.store, this.names);
  private readonly deadlines = new ElementTree(this.store, areas.deadlines, true);
  private dueCounts: DueCounts | null = null;
  /** The length of all fields and values, and their memory as separate strings. */
  private lengths = 0;
  private textBytes = 0;

  get size(): number {
    return this.order.size;
  }

  get textLength(): number {
    return this.lengths;
  }

  get usageBytes(): number {
    const textBytesOf = (isSmall: boolean) => (isSmall ? this.lengths : this.textBytes);
    return hashUsageBytes(this, textBytesOf);
  }

  get expiring(): number {
    return this.deadlines.size;
  }

  get firstExpiring(): string | undefined {
    return this.expiring === 0 ? undefined : this.deadlines.at(0)[0];
  }

  /** Takes the content of a hash in memory, in steps. This one must be empty. */
  *fill(hash: HashValue): Generator<this, this, undefined> {
    for (const part of hash.parts()) {
      this.appendPart(part, (field) => hash.deadlineOf(field));
      yield this;
    }
    this.peaks.raiseTo(hash.peaks.entries, hash.peaks.elementBytes);
    return this;
  }

  /** Adds the next part of a hash. It reads nothing but the tree of deadlines. */
  appendPart(part: EntriesPart<string>, deadlineOf: (field: string) => number | undefined): void {
    part.forEach((text, name) => {
      const deadlineMs = deadlineOf(name);
      const number = this.order.takeRank();
      this.write({ name, number, length: text.length, text, deadlineMs }, undefined);
      this.moveDeadline(name, undefined, deadlineMs);
    });
    this.order.append(part.size);
  }

  extendTo(parts: number): void {
    if (needsPart(this.order.count, parts)) this.order.split();
  }

  get(field: string): string | undefined {
    const entry = this.names.get(field);
    return entry && this.names.textOf(entry);
  }

  lengthOf(field: string): number | undefined {
    return this.names.get(field)?.length;
  }

  has(field: string): boolean {
    return this.names.get(field) !== undefined;
  }

  set(name: string, text: string): boolean {
    const former = this.names.get(name);
    const number = former?.number ?? this.order.takeRank();
    this.write({ name, number, length: text.length, text, deadlineMs: former?.deadlineMs }, former);
    if (former === undefined) this.order.added(name);
    this.peaks.raiseTo(this.size, Math.max(name.length, text.length));
    return former === undefined;
  }

  delete(field: string): boolean {
    const entry = this.names.get(field);
    if (entry === undefined) return false;
    this.names.delete(entry);
    this.count(entry, -1);
    this.moveDeadline(field, entry.deadlineMs, undefined);
    this.order.removed(field);
    return true;
  }

  deadlineOf(field: string): number | undefined {
    return this.expiring === 0 ? undefined : this.names.get(field)?.deadlineMs;
  }

  dueCount(timeMs: number): number {
    return timeMs < this.firstDeadline ? 0 : this.deadlines.countBefore(upToScore(timeMs));
  }

  dueFields(timeMs: number): string[] {
    const due: { field: string; part: number; rank: number }[] = [];
    this.deadlines.forRange(0, this.dueCount(timeMs), (field) => {
      due.push({ field, part: this.order.partOf(field), rank: this.names.get(field)?.number ?? 0 });
    });
    return due.sort((a, b) => a.part - b.part || a.rank - b.rank).map(({ field }) => field);
  }

  setDeadline(field: string, deadlineMs: number): void {
    const entry = this.names.get(field);
    if (entry === undefined) throw new RangeError('a deadline without a field');
    this.names.put({ ...entry, deadlineMs });
    this.moveDeadline(field, entry.deadlineMs, deadlineMs);
  }

  clearDeadline(field: string): boolean {
    const entry = this.expiring === 0 ? undefined : this.names.get(field);
    if (entry?.deadlineMs === undefined) return false;
    this.names.put({ ...entry, deadlineMs: undefined });
    this.moveDeadline(field, entry.deadlineMs, undefined);
    return true;
  }

  forEach(visit: (value: string, field: string) => void): void {
    for (const [field, value] of this.entries()) visit(value, field);
  }

  forEachField(visit: (field: string) => void): void {
    for (const [field] of this.entries()) visit(field);
  }

  writeValue(field: string, sink: ElementSink): boolean {
    return writeString(this.get(field), sink);
  }

  writeAll(items: EntryItems, sink: ElementSink): void {
    writeStrings(this, items, sink);
  }

  *entries(): Generator<MapEntry<string>, void, undefined> {
    for (let part = 0; part < this.order.count; part++) yield* this.entriesOfPart(part);
  }

  partSizes(timeMs: number): number[] {
    const sizes = this.order.allSizes();
    if (timeMs < this.firstDeadline) return sizes;
    (this.dueCounts ??= new DueCounts()).subtract(sizes, timeMs, this.deadlines);
    return sizes;
  }

  *entriesOfPart(index: number): Generator<MapEntry<string>, void, undefined> {
    for (const entry of this.order.entriesOf(index)) {
      // The caller may ask for its deadline.
      this.names.remember(entry.name, entry);
      yield this.withValue(entry);
    }
  }

  entriesAt(positions: readonly number[]): MapEntry<string>[] {
    return this.order.entriesAt(positions).map((entry) => this.withValue(entry));
  }

  scan(cursor: number, count: number): MapPage<string> {
    const { next, entries } = this.order.scan(cursor, count);
    return { next, entries: entries.map((entry) => this.withValue(entry)) };
  }

  /** A copy in memory. */
  clone(): HashValue {
    const parts = Array.from({ length: this.order.count }, (_, index) => {
      const part = new MapPart<string>(index);
      for (const entry of this.order.entriesOf(index)) part.set(...this.withValue(entry));
      return part;
    });
    const hash = new HashValue();
    atOnce(hash.restore(parts));
    hash.peaks.raiseTo(this.peaks.entries, this.peaks.elementBytes);
    this.deadlines.forRange(0, this.expiring, (field, timeMs) => hash.setDeadline(field, timeMs));
    return hash;
  }

  protected get figures(): number[] {
    const { peaks, lengths, textBytes, firstDeadline } = this;
    const own = [peaks.entries, peaks.elementBytes, lengths, textBytes, firstDeadline];
    return [...own, ...this.order.figures, ...this.deadlines.figures];
  }

  protected restore(next: () => number): void {
    this.peaks.raiseTo(next(), next());
    this.lengths = next();
    this.textBytes = next();
    this.firstDeadline = next();
    this.order.restore(next);
    this.deadlines.restore(next);
  }

  private withValue(entry: NameEntry): MapEntry<string> {
    if (entry.text !== null) return [entry.name, entry.text];
    // The long values of a page may not fit into memory together, so each is read when it is used.
    const lazy: MapEntry<string> = [entry.name, ''];
    return Object.defineProperty(lazy, 1, { get: () => this.names.textOf(entry) });
  }

  private write(entry: NameEntry, former: NameEntry | undefined): void {
    this.names.putWithText(entry, former);
    if (former !== undefined) this.count(former, -1);
    this.count(entry, 1);
  }

  private count({ name, length }: NameEntry, sign: 1 | -1): void {
    this.lengths += sign * (name.length + length);
    this.textBytes += sign * (stringBytes(name.length) + stringBytes(length));
  }

  private moveDeadline(field: string, fromMs: number | undefined, toMs: number | undefined): void {
    const { deadlines } = this;
    this.dueCounts?.moved(field, fromMs, toMs);
    if (fromMs !== undefined) deadlines.delete(field, fromMs);
    if (toMs !== undefined) deadlines.insert(field, toMs);
    if (fromMs !== this.firstDeadline) {
      this.firstDeadline = Math.min(this.firstDeadline, toMs ?? Infinity);
    } else this.firstDeadline = deadlines.size === 0 ? Infinity : deadlines.at(0)[1];
  }
}
