import { cursorEnd } from '../map/linear-hashing.ts';
import { atOnce } from '../part/part.ts';
import { chunkMembers } from '../set/set-chunk.ts';
import type { SetChunk } from '../set/set-chunk.ts';
import { SetPeaks } from '../set/set-peaks.ts';
import { expectedMember, setUsageBytes, SetValue, singlePageMax } from '../set/set-value.ts';
import type { ReadonlySetValue, SetPage } from '../set/set-value.ts';
import type { ElementSink } from '../string/element-sink.ts';
import { packedLength } from '../string/packed-elements.ts';
import { areas } from './element-store.ts';
import { ElementTree } from './element-tree.ts';
import { IndexedValue, membersPerStep } from './indexed-value.ts';
import { memberEntry } from './name-index.ts';

/**
 * Works like a `SetValue` that is past the form of integers. A tree has the members by position,
 * and the index each member's position.
 */
export class IndexedSet extends IndexedValue implements ReadonlySetValue {
  readonly type = 'set';
  readonly isPacked = false;
  readonly peaks = new SetPeaks();
  private readonly order = new ElementTree(this.store, areas.order, false);
  private packedBytes = 0;

  get size(): number {
    return this.order.size;
  }

  get textLength(): number {
    return this.packedBytes;
  }

  get usageBytes(): number {
    return setUsageBytes(this.peaks, this.size, this.packedBytes);
  }

  /** Takes the content of a set in memory, in steps. This one must be empty. */
  *fill(set: ReadonlySetValue): Generator<this, this, undefined> {
    while (this.size < set.size) {
      this.append(set.at(this.size) as string);
      if (this.size % membersPerStep === 0) yield this;
    }
    const { integerEntries, entries, elementBytes } = set.peaks;
    this.peaks.restore(integerEntries, entries, elementBytes);
    return this;
  }

  /** Adds a member that is known to be new. It reads nothing. */
  append(member: string): void {
    this.names.put(memberEntry(member, this.size));
    this.order.append(member, 0);
    this.packedBytes += packedLength(member);
  }

  has(member: string): boolean {
    return this.names.get(member) !== undefined;
  }

  positionOf(member: string): number | undefined {
    return this.names.get(member)?.number;
  }

  at(position: number): string | undefined {
    if (position >= this.size) return undefined;
    const [member] = this.order.at(position);
    // SPOP removes it next.
    this.names.remember(member, memberEntry(member, position));
    return member;
  }

  add(member: string): boolean {
    if (this.has(member)) return false;
    this.append(member);
    this.peaks.raiseTo(this.size, member);
    return true;
  }

  expect(count: number, member: string): void {
    this.peaks.raiseTo(count, expectedMember(this, member));
  }

  delete(member: string): boolean {
    const entry = this.names.get(member);
    if (entry === undefined) return false;
    this.order.removeRange(this.size - 1, 1, (last) => {
      if (entry.number === this.size) return;
      this.order.replace(entry.number, last, 0);
      this.names.put(memberEntry(last, entry.number));
    });
    this.names.delete(entry);
    this.packedBytes -= packedLength(member);
    return true;
  }

  forEach(visit: (member: string) => void): void {
    this.order.forRange(0, this.size, (member) => visit(member));
  }

  writeAll(sink: ElementSink): void {
    this.forEach((member) => sink.text(member));
  }

  *members(): Generator<string, void, undefined> {
    for (let position = 0; position < this.size; position++) yield this.order.at(position)[0];
  }

  scan(cursor: number, count: number): SetPage {
    if (this.size <= singlePageMax) return { next: 0, members: [...this.members()] };
    const { next, entries } = this.names.page(cursor, count);
    const members = entries.toSorted((a, b) => a.number - b.number).map(({ name }) => name);
    return { next: next % cursorEnd, members };
  }

  /** A copy in memory. */
  clone(): SetValue {
    const chunks: SetChunk[] = [];
    for (let from = 0; from < this.size; from += chunkMembers) {
      const members: string[] = [];
      this.order.forRange(from, chunkMembers, (member) => members.push(member));
      chunks.push(SetValue.chunkOf(chunks.length, members));
    }
    const set = new SetValue();
    atOnce(set.restore(chunks, this.peaks));
    return set;
  }

  protected get figures(): number[] {
    const { integerEntries, entries, elementBytes } = this.peaks;
    return [integerEntries, entries, elementBytes, this.packedBytes, ...this.order.figures];
  }

  protected restore(next: () => number): void {
    this.peaks.restore(next(), next(), next());
    this.packedBytes = next();
    this.order.restore(next);
  }
}
