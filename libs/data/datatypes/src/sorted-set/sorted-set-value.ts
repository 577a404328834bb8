import { CompactValue, compactValueFields } from '../encoding/compact-value.ts';
import { limitsForPacking, unpackedLimits } from '../encoding/packing-limits.ts';
import { sizePeaksOf, storedSizePeaks } from '../encoding/size-peaks.ts';
import type { SizeFigures, SizePeaks, StoredSizePeaks } from '../encoding/size-peaks.ts';
import type { MapPage } from '../map/partitioned-map.ts';
import { objectBytes, stringBytes, usageBytes } from '../memory/heap-bytes.ts';
import { atOnce } from '../part/part.ts';
import type { Part } from '../part/part.ts';
import { unshared } from '../string/byte-strings.ts';
import type { ScoredSink } from '../string/element-sink.ts';
import { PackedBytes, packedBytesOverhead } from '../string/packed-bytes.ts';
import type { Workspace } from '../string/workspace.ts';
import {
  countPacked,
  isPackable,
  offsetOf,
  pack,
  packedRank,
  removeElements,
  setElement,
  skipScored,
  textBytesOf,
  textLimits,
  unpack,
  unpackedLeaf,
  writePacked,
} from './packed-text.ts';
import { assertAscending, ScoreLeaf } from './score-leaf.ts';
import { before } from './score-order.ts';
import type { IsBefore } from './score-order.ts';
import { ScoreTree } from './score-tree.ts';
import { scoreAt } from './scored-element.ts';

/**
 * Number of items before the elements in a part's content; see {@link SortedSetValue.contentOf}.
 */
export const sortedSetContentHeader = 3;

/** Up to this size a scan has one page, like a `PartitionedMap` with one part. */
export const onePageMax = 512;

const setBytes = objectBytes(compactValueFields + 2);
const usageModel = {
  valueBytes: 64,
  packedElementsMax: 128,
  packedBytesMax: 4096,
  packedElementBytes: 6,
  elementBytes: 84,
};

/** An element of a sorted set. */
export type ScoredMember = readonly [member: string, score: number];

/**
 * The value of a Redis sorted set: distinct byte strings (members), each with a score, a double
 * other than NaN. Elements are ordered by score, and byte by byte if scores are equal. A member's
 * score is found in O(1), positions and boundaries in O(log n). A few short elements are packed
 * into one string. Larger sets use a counted B+ tree with a map. A sorted set in a database is
 * never empty.
 */
export class SortedSetValue extends CompactValue<ScoreTree> {
  private storedPeaks: StoredSizePeaks = 0;
  /** Number of elements while they are packed. */
  private count = 0;

  get type() {
    return 'zset' as const;
  }

  get size(): number {
    const { body } = this;
    return body instanceof PackedBytes ? this.count : body.size;
  }

  /** Estimated memory in bytes. */
  get memoryBytes(): number {
    const { body, storedPeaks } = this;
    const fixed = typeof storedPeaks === 'number' ? setBytes : setBytes + objectBytes(2);
    return fixed + (body instanceof PackedBytes ? stringBytes(body.byteLength) : body.memoryBytes);
  }

  /** The memory on this node. */
  get heapBytes(): number {
    const { body } = this;
    return body instanceof PackedBytes
      ? this.memoryBytes + packedBytesOverhead
      : setBytes + body.heapBytes;
  }

  /** As `memoryBytes`, but from the content alone. */
  get usageBytes(): number {
    const { body, size } = this;
    let textBytes = body instanceof PackedBytes ? 0 : body.memberBytes;
    if (body instanceof PackedBytes) this.forRange(0, size, ({ length }) => (textBytes += length));
    return sortedSetUsageBytes(size, textBytes);
  }

  /** The largest size so far, for OBJECT ENCODING. */
  get peaks(): SizePeaks {
    return sizePeaksOf(this.storedPeaks);
  }

  scoreOf(member: string): number | undefined {
    const { body } = this;
    if (!(body instanceof PackedBytes)) return body.scoreOf(member);
    const at = offsetOf(body.read(), member);
    return at < 0 ? undefined : scoreAt(body.read().bytes, at);
  }

  /**
   * Adds an element, or moves it to another score. Returns true if it is new. An equal score is not
   * replaced, which matters for 0 and -0.
   */
  set(member: string, score: number): boolean {
    const { body } = this;
    const isNew =
      body instanceof PackedBytes ? this.setInText(body, member, score) : body.set(member, score);
    this.raisePeaks(member.length);
    if (body instanceof PackedBytes) body.commit();
    else this.packIfSmall();
    return isNew;
  }

  /** Returns true if the member existed. */
  delete(member: string): boolean {
    const { body } = this;
    if (!(body instanceof PackedBytes)) {
      const wasThere = body.delete(member);
      this.packIfSmall();
      return wasThere;
    }
    if (offsetOf(body.read(), member) < 0) return false;
    this.willChange();
    const space = body.edit();
    removeElements(space, offsetOf(space, member), 1);
    this.count--;
    body.commit();
    return true;
  }

  /** Removes `count` existing elements, starting at a position. */
  removeRange(position: number, count: number): void {
    if (count <= 0) return;
    const { body } = this;
    if (body instanceof PackedBytes) {
      this.willChange();
      const space = body.edit();
      removeElements(space, skipScored(space, position), count);
      this.count -= count;
      return body.commit();
    }
    body.removeRange(position, count);
    this.packIfSmall();
  }

  /** The position of a member, from 0; undefined if it does not exist. */
  rankOf(member: string): number | undefined {
    const { body } = this;
    return body instanceof PackedBytes ? packedRank(body.read(), member) : body.rankOf(member);
  }

  /** The number of elements before a boundary, which is the position of the first one after it. */
  countBefore(isBefore: IsBefore): number {
    const { body } = this;
    return body instanceof PackedBytes ? countPacked(body, isBefore) : body.countBefore(isBefore);
  }

  /**
   * Calls back for up to `count` elements, starting at a position. The set must not change
   * meanwhile.
   */
  forRange(position: number, count: number, visit: (member: string, score: number) => void): void {
    if (count <= 0) return;
    const { body } = this;
    if (body instanceof PackedBytes) unpack(body, position, count, visit);
    else body.forRange(position, count, visit);
  }

  /** Gives `count` existing elements from a position on to a sink, in reverse if asked. */
  writeRange(position: number, count: number, isReverse: boolean, sink: ScoredSink): void {
    if (count <= 0) return;
    const { body } = this;
    if (body instanceof PackedBytes) writePacked(body.read(), position, count, isReverse, sink);
    else body.writeRange(position, count, isReverse, sink);
  }

  /** The element at a position; undefined past the end. */
  at(position: number): ScoredMember | undefined {
    let found: ScoredMember | undefined;
    this.forRange(position, 1, (member, score) => (found = [member, score]));
    return found;
  }

  /**
   * Returns the page of a scan that starts at `cursor`, like `PartitionedMap.scan`, in the order of
   * scores. A set with up to 512 elements is one page. The pages depend only on the elements.
   */
  scan(cursor: number, count: number): MapPage<number> {
    const { body, size } = this;
    if (body instanceof PackedBytes || size <= onePageMax) {
      const entries: ScoredMember[] = [];
      this.forRange(0, size, (member, score) => entries.push([member, score]));
      return { next: 0, entries };
    }
    const { next, entries } = body.scan(cursor, count);
    return { next, entries: inScoreOrder(entries) };
  }

  /** An independent copy. */
  clone(): SortedSetValue {
    const { body } = this;
    if (body instanceof PackedBytes) {
      const copy = new SortedSetValue(body.toText());
      copy.count = this.count;
      copy.storedPeaks = this.storedPeaks;
      copy.wasUnpacked = this.wasUnpacked;
      return copy;
    }
    const leaves = body.partList.all().map((part) => {
      const { index, nextNumber, members, scores } = part as ScoreLeaf;
      return SortedSetValue.leafOf(index, nextNumber, members.slice(), scores.slice());
    });
    return atOnce(SortedSetValue.of(leaves, this.peaks));
  }

  /** The length of {@link packedText}; -1 if the set should not be packed. */
  packedTextBytes(): number {
    const { body } = this;
    if (body instanceof PackedBytes) return body.byteLength;
    const { elementsMax, bytesMax } = limitsForPacking(this.wasUnpacked);
    return body.onlyLeaf === null ? -1 : textBytesOf(body.onlyLeaf, elementsMax, bytesMax);
  }

  /** The elements as one string. Requires that {@link packedTextBytes} is not -1. */
  packedText(): string {
    if (this.body instanceof PackedBytes) return this.body.toText();
    const { members, scores } = this.body.onlyLeaf as ScoreLeaf;
    return pack(members, scores);
  }

  /** A set from its {@link packedText}. */
  static unpacked(content: string | Workspace, size: number, peaks: SizeFigures): SortedSetValue {
    const set = new SortedSetValue(content);
    set.count = size;
    set.storedPeaks = storedSizePeaks(peaks);
    set.wasUnpacked = true;
    return set;
  }

  /**
   * `Leaf.nextNumber`, the peaks (-1 twice except in part 0), then the member and score of each
   * element.
   */
  contentOf(part: Part): readonly unknown[] {
    const isFirst = part.index === 0;
    const { entries, elementBytes } = this.peaks;
    const content: unknown[] = [
      part instanceof ScoreLeaf ? part.nextNumber : 0,
      isFirst ? entries : -1,
      isFirst ? elementBytes : -1,
    ];
    const visit = (member: string, score: number) => content.push(member, score);
    if (part instanceof ScoreLeaf) part.forRange(0, part.size, visit);
    else this.forRange(0, this.size, visit);
    return content;
  }

  /** Restores a stored part. */
  static leafOf(index: number, nextNumber: number, members: string[], scores: number[]): ScoreLeaf {
    const leaf = ScoreLeaf.of(members, scores);
    leaf.index = index;
    leaf.storedNext = nextNumber;
    return leaf;
  }

  /**
   * Builds a set from stored parts, in steps of one part. Throws a RangeError unless they form one.
   */
  static *of(
    leaves: readonly ScoreLeaf[],
    peaks: Readonly<SizePeaks>,
  ): Generator<undefined, SortedSetValue, undefined> {
    const set = new SortedSetValue();
    const [first] = leaves;
    if (leaves.length === 1 && first !== undefined && isPackable(first)) {
      yield* assertAscending(leaves);
      if (new Set(first.members).size < first.size) throw new RangeError('a member comes twice');
      set.detach(pack(first.members, first.scores));
      set.count = first.size;
    } else {
      const tree = new ScoreTree(set);
      yield* tree.restore(leaves);
      set.body = tree;
    }
    if (peaks.entries < set.size) throw new RangeError('a sorted set is larger than its peak');
    set.storedPeaks = storedSizePeaks(peaks);
    return set;
  }

  private setInText(body: PackedBytes, member: string, score: number): boolean {
    const former = offsetOf(body.read(), member);
    const isNew = former < 0;
    if (!isNew && scoreAt(body.read().bytes, former) === score) return false;
    const limits = this.wasUnpacked ? unpackedLimits : textLimits;
    this.willChange();
    if (!setElement(body.edit(), this.count, former, member, score, limits)) {
      this.makeTree(body).set(member, score);
    } else if (isNew) this.count++;
    return isNew;
  }

  /** Converts the text, which must already be reported as changing, to a tree. */
  private makeTree(text: PackedBytes): ScoreTree {
    const leaf = unpackedLeaf(text);
    leaf.members = leaf.members.map(unshared);
    const tree = this.outgrow(new ScoreTree(this));
    tree.fill(leaf);
    this.count = 0;
    return tree;
  }

  /**
   * Repacks only below half the limit, so a set near the limit does not flip between the two
   * encodings.
   */
  private packIfSmall(): void {
    const { body } = this;
    const leaf = body instanceof PackedBytes ? null : body.onlyLeaf;
    if (leaf === null || !isPackable(leaf, 1 / 2)) return;
    this.shrink(leaf, pack(leaf.members, leaf.scores));
    this.count = leaf.size;
  }

  private raisePeaks(memberBytes: number): void {
    const { size, peaks } = this;
    if (!peaks.isBelow(size, memberBytes)) return;
    this.willChange(this.partAt(0));
    peaks.raiseTo(size, memberBytes);
    this.storedPeaks = storedSizePeaks(peaks);
  }
}

/** The figure of `SortedSetValue.usageBytes`. */
export function sortedSetUsageBytes(size: number, memberBytes: number): number {
  return usageBytes(usageModel, size, memberBytes);
}

export function inScoreOrder(elements: readonly ScoredMember[]): ScoredMember[] {
  return elements.toSorted((a, b) => (before(b[1], b[0])(a[1], a[0]) ? -1 : 1));
}

/** A sorted set that may be read but not changed. */
export type ReadonlySortedSetValue = Pick<
  SortedSetValue,
  | 'type'
  | 'size'
  | 'memoryBytes'
  | 'heapBytes'
  | 'usageBytes'
  | 'peaks'
  | 'scoreOf'
  | 'rankOf'
  | 'countBefore'
  | 'forRange'
  | 'writeRange'
  | 'at'
  | 'scan'
  | 'clone'
>;
