import { CompactValue, compactValueFields } from '../encoding/compact-value.ts';
import { isWithinLimits, limitsForPacking, unpackedLimits } from '../encoding/packing-limits.ts';
import { objectBytes, stringBytes, usageBytes } from '../memory/heap-bytes.ts';
import type { Part } from '../part/part.ts';
import {
  elementAtPosition,
  findElement,
  replaceWithLast,
  spliceElement,
  writeElementRange,
} from '../string/element-bytes.ts';
import type { ElementSink } from '../string/element-sink.ts';
import { PackedBytes, packedBytesOverhead } from '../string/packed-bytes.ts';
import { copied, packedLength, packElements, visitElements } from '../string/packed-elements.ts';
import type { Workspace } from '../string/workspace.ts';
import { addInteger, hasInteger, integerAt, integerText, removeInteger } from './integer-text.ts';
import { SetChunk } from './set-chunk.ts';
import { areIntegers, peaksOf, storedPeaksOf } from './set-peaks.ts';
import type { SetFigures, SetPeaks, StoredPeaks } from './set-peaks.ts';
import { SetTable } from './set-table.ts';

/**
 * A set with more members or bytes is not packed, because a search reads all of the text and each
 * change rewrites it.
 */
const packedMembersMax = 64;
const packedBytesMax = 4096;
/** Up to this size, a scan returns one page for any count, as with Redis's small encodings. */
export const singlePageMax = 512;

/** One page of `SetValue.scan`. */
export interface SetPage {
  /** The cursor for the next call; 0 at the end. */
  readonly next: number;
  readonly members: readonly string[];
}

const setBytes = objectBytes(compactValueFields + 2);
const usageModel = {
  valueBytes: 64,
  packedElementsMax: 64,
  packedBytesMax: 4096,
  packedElementBytes: 0,
  elementBytes: 18,
};
const integersUsageModel = { ...usageModel, packedElementsMax: 512 };

/** Whether a set of this size may be packed, or is within a `share` of the limits. */
function isPackable(members: number, packedBytes: number, share = 1): boolean {
  return members <= share * packedMembersMax && packedBytes <= share * packedBytesMax;
}

/**
 * The value of a Redis set: byte strings without order. Members have positions from 0 to `size`
 * without a gap, so a random one is found in O(1). The positions depend only on the sequence of
 * changes, so they are the same on every node, and they are stored. A set in a database is never
 * empty.
 *
 * It has one of three forms:
 * - one string of integers in order, as long as it only ever had up to 512 integers;
 * - one string with a few short members. A new one is appended, and the last one fills the position
 *   of a removed one;
 * - a `SetTable` for any members, with positions of the same kind.
 */
export class SetValue extends CompactValue<SetTable> {
  private storedPeaks: StoredPeaks = 0;
  /** While the set is one string: the number of members, negative if they are integers. */
  private count = 0;

  get type() {
    return 'set' as const;
  }

  get size(): number {
    const { body } = this;
    return body instanceof PackedBytes ? Math.abs(this.count) : body.size;
  }

  /** Whether members share memory; see `unshared`. */
  get isPacked(): boolean {
    return this.body instanceof PackedBytes && this.count > 0;
  }

  /** Whether the set is one string of integers in order. */
  get isIntegerText(): boolean {
    return this.count < 0;
  }

  /** Estimated memory in bytes. */
  get memoryBytes(): number {
    const { body, storedPeaks } = this;
    const fixed = typeof storedPeaks === 'number' ? setBytes : setBytes + objectBytes(3);
    return fixed + (body instanceof PackedBytes ? stringBytes(body.byteLength) : body.memoryBytes);
  }

  /** The memory on this node. */
  get heapBytes(): number {
    return (
      this.memoryBytes +
      (this.body instanceof PackedBytes ? packedBytesOverhead : this.body.spareBytes)
    );
  }

  /** As `memoryBytes`, but from the content alone. */
  get usageBytes(): number {
    const { body, size } = this;
    let textBytes = body instanceof PackedBytes ? 0 : body.packedBytes;
    if (body instanceof PackedBytes) this.forEach((member) => (textBytes += packedLength(member)));
    return setUsageBytes(this.peaks, size, textBytes);
  }

  /** The present peaks, for OBJECT ENCODING. */
  get peaks(): SetPeaks {
    return peaksOf(this.storedPeaks);
  }

  has(member: string): boolean {
    const { body, count } = this;
    if (!(body instanceof PackedBytes)) return body.has(member);
    return count < 0
      ? hasInteger(body.read(), this.widthOf(body), member)
      : findElement(body.read(), member, false) >= 0;
  }

  /** The position of a member; undefined if the set lacks it. */
  positionOf(member: string): number | undefined {
    const { body } = this;
    if (!(body instanceof PackedBytes)) return body.positionOf(member);
    return this.has(member) ? this.all().indexOf(member) : undefined;
  }

  /** The member at a position; undefined past the end. */
  at(position: number): string | undefined {
    const { body, count } = this;
    if (!(body instanceof PackedBytes)) return body.at(position);
    if (count < 0) {
      return position < -count
        ? String(integerAt(body.read(), this.widthOf(body), position))
        : undefined;
    }
    return position < count ? elementAtPosition(body.read(), position) : undefined;
  }

  /** Returns true if the member is new. */
  add(member: string): boolean {
    if (this.has(member)) return false;
    this.addNew(member);
    return true;
  }

  /** Works like {@link add} for a member that is known to be new, which saves a search. */
  addNew(member: string): void {
    const peaks = this.raisePeaks(this.size + 1, member);
    const { body } = this;
    if (!(body instanceof PackedBytes)) return body.add(member);
    this.willChange();
    const space = body.edit();
    if (areIntegers(peaks)) {
      addInteger(space, this.widthOf(body), member);
      this.count--;
    } else if (this.count >= 0 && this.hasRoomFor(body, member)) {
      spliceElement(space, space.to, space.to, member);
      this.count++;
    } else return this.addToTable(member);
    body.commit();
  }

  /**
   * Announces that `count` members, starting with this one, are about to be added. Some may exist
   * already, but all count as new: Redis chooses its encoding by this number.
   */
  expect(count: number, member: string): void {
    const { storedPeaks } = this;
    this.raisePeaks(count, expectedMember(this, member));
    if (this.storedPeaks !== storedPeaks) this.packedBytes?.commit();
  }

  /** Returns true if the member existed. */
  delete(member: string): boolean {
    const { body, count } = this;
    if (!(body instanceof PackedBytes)) {
      const wasThere = body.delete(member);
      // Repacks only below half the limit, so a set near the limit does not flip between encodings.
      if (wasThere) this.packIfSmall(body, 1 / 2);
      return wasThere;
    }
    if (!this.has(member)) return false;
    this.willChange();
    const space = body.edit();
    if (count < 0) removeInteger(space, this.widthOf(body), member);
    else replaceWithLast(space, findElement(space, member, false));
    this.count -= Math.sign(count);
    body.commit();
    return true;
  }

  /** Calls back for every member by position. The set must not change meanwhile. */
  forEach(visit: (member: string) => void): void {
    const { body, count } = this;
    if (!(body instanceof PackedBytes)) body.forEach(visit);
    else if (count >= 0) visitElements(body.toText(), 0, count, visit);
    else {
      for (let position = 0; position < -count; position++) {
        visit(String(integerAt(body.read(), this.widthOf(body), position)));
      }
    }
  }

  /** Gives all members to a sink, by position. */
  writeAll(sink: ElementSink): void {
    const { body, count } = this;
    if (!(body instanceof PackedBytes)) return body.writeAll(sink);
    const space = body.read();
    if (count >= 0) return writeElementRange(space, 0, count, sink);
    const width = this.widthOf(body);
    for (let position = 0; position < -count; position++) {
      const member = integerAt(space, width, position);
      if (typeof member === 'number') sink.integer(member);
      else sink.text(String(member));
    }
  }

  /** All members by position. The set must not change meanwhile. */
  members(): Iterable<string> {
    const { body } = this;
    return body instanceof PackedBytes ? this.all() : body.members();
  }

  /**
   * Returns the page of a scan that starts at `cursor`, with at least `count` members unless the
   * scan ends. No state is kept between pages, and every full scan returns each member that exists
   * throughout.
   */
  scan(cursor: number, count: number): SetPage {
    const { body, size } = this;
    if (!(body instanceof PackedBytes) && size > singlePageMax) return body.scan(cursor, count);
    return { next: 0, members: this.all() };
  }

  /** The members of a part. In part 0, the three peaks precede them. */
  contentOf(part: Part): readonly unknown[] {
    const members = part instanceof SetChunk ? part.all() : this.all();
    if (part.index > 0) return members;
    const { integerEntries, entries, elementBytes } = this.peaks;
    return [integerEntries, entries, elementBytes, ...members];
  }

  /** An independent copy with the same positions. */
  clone(): SetValue {
    const { body } = this;
    const copy = new SetValue(this.packedBytes?.toText());
    if (body instanceof SetTable) copy.body = body.copyFor(copy);
    copy.count = this.count;
    copy.storedPeaks = this.storedPeaks;
    copy.wasUnpacked = this.wasUnpacked;
    return copy;
  }

  /** The length of {@link packedText}; -1 if the set should not be packed. */
  packedTextBytes(): number {
    const { body } = this;
    if (body instanceof PackedBytes) return body.byteLength;
    const { size, packedBytes } = body;
    return isWithinLimits(limitsForPacking(this.wasUnpacked), size, packedBytes) ? packedBytes : -1;
  }

  /** The members as one string. Requires that {@link packedTextBytes} is not -1. */
  packedText(): string {
    return this.body instanceof PackedBytes ? this.body.toText() : packElements(this.all());
  }

  /** A set from its {@link packedText}. */
  static unpacked(
    content: string | Workspace,
    size: number,
    isIntegerText: boolean,
    peaks: SetFigures,
  ): SetValue {
    const set = new SetValue(content);
    set.count = isIntegerText ? -size : size;
    set.storedPeaks = storedPeaksOf(peaks);
    set.wasUnpacked = true;
    return set;
  }

  /** An empty set that stays packed for longer. Its `memoryBytes` differs, so no key may get it. */
  static temporary(): SetValue {
    const set = new SetValue();
    set.wasUnpacked = true;
    return set;
  }

  /** Restores stored chunks and peaks in steps. Throws a RangeError unless they form a set. */
  *restore(
    chunks: readonly SetChunk[],
    peaks: Readonly<SetPeaks>,
  ): Generator<undefined, void, undefined> {
    const size = chunks.reduce((sum, chunk) => sum + (chunk?.size ?? 0), 0);
    if (Math.max(peaks.integerEntries, peaks.entries) < size) {
      throw new RangeError('a set is larger than its peaks');
    }
    this.storedPeaks = storedPeaksOf(peaks);
    const table = new SetTable(this);
    yield* table.restore(chunks);
    this.body = table;
    this.packIfSmall(table);
  }

  /** Restores a stored chunk. */
  static chunkOf(index: number, members: string[]): SetChunk {
    return SetChunk.of(index, members);
  }

  private all(): string[] {
    const members: string[] = [];
    this.forEach((member) => members.push(member));
    return members;
  }

  /** The bytes of each member in a set of integers. */
  private widthOf({ byteLength }: PackedBytes): number {
    return this.count === 0 ? 0 : byteLength / -this.count;
  }

  private hasRoomFor({ byteLength }: PackedBytes, member: string): boolean {
    const size = this.count + 1;
    const bytes = byteLength + packedLength(member);
    return this.wasUnpacked ? isWithinLimits(unpackedLimits, size, bytes) : isPackable(size, bytes);
  }

  /** Converts the set to a table if the new member does not fit its form. */
  private addToTable(member: string): void {
    const members = this.all();
    const table = this.outgrow(new SetTable(this));
    for (const each of members) table.add(copied(each));
    table.add(member);
    this.count = 0;
    this.packIfSmall(table);
  }

  private packIfSmall({ size, packedBytes, partList }: SetTable, share = 1): void {
    const isInteger = areIntegers(this.peaks);
    if (!isInteger && !isPackable(size, packedBytes, share)) return;
    const members = (partList.at(0) as SetChunk).all();
    this.shrink(partList.at(0) as Part, isInteger ? integerText(members) : packElements(members));
    this.count = isInteger ? -size : size;
  }

  /** Raises and returns the peaks. */
  private raisePeaks(entries: number, member: string): SetPeaks {
    const { peaks } = this;
    if (peaks.isBelow(entries, member)) {
      this.willChange(this.partAt(0));
      peaks.raiseTo(entries, member);
      this.storedPeaks = storedPeaksOf(peaks);
    }
    return peaks;
  }
}

/** The figure of `SetValue.usageBytes`. */
export function setUsageBytes(peaks: SetFigures, size: number, packedBytes: number): number {
  return usageBytes(areIntegers(peaks) ? integersUsageModel : usageModel, size, packedBytes);
}

/** The member by which `expect` raises the peaks. Only the first of a set decides its encoding. */
export function expectedMember(set: ReadonlySetValue, member: string): string {
  if (set.size === 0) return member;
  return set.peaks.isIntegers ? '0' : '';
}

/** A set that may be read but not changed. */
export type ReadonlySetValue = Pick<
  SetValue,
  | 'type'
  | 'size'
  | 'isPacked'
  | 'memoryBytes'
  | 'heapBytes'
  | 'usageBytes'
  | 'peaks'
  | 'has'
  | 'positionOf'
  | 'at'
  | 'forEach'
  | 'writeAll'
  | 'members'
  | 'scan'
  | 'clone'
>;
