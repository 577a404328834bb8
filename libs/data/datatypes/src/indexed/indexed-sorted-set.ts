import { SizePeaks } from '../encoding/size-peaks.ts';
import { cursorEnd } from '../map/linear-hashing.ts';
import type { MapPage } from '../map/partitioned-map.ts';
import { atOnce } from '../part/part.ts';
import type { ScoreLeaf } from '../sorted-set/score-leaf.ts';
import { before } from '../sorted-set/score-order.ts';
import type { IsBefore } from '../sorted-set/score-order.ts';
import {
  inScoreOrder,
  onePageMax,
  sortedSetUsageBytes,
  SortedSetValue,
} from '../sorted-set/sorted-set-value.ts';
import type { ReadonlySortedSetValue, ScoredMember } from '../sorted-set/sorted-set-value.ts';
import type { ScoredSink } from '../string/element-sink.ts';
import { areas } from './element-store.ts';
import { ElementTree } from './element-tree.ts';
import { IndexedValue, membersPerStep } from './indexed-value.ts';
import { memberEntry } from './name-index.ts';

/** A copy has leaves of this many elements. */
const copiedPerLeaf = 64;
/** A copy of all elements of a range could take more memory than there is. */
const reversedAtOnce = 128;

/** Works like `SortedSetValue`. A tree has the order, and the index each member's score. */
export class IndexedSortedSet extends IndexedValue implements ReadonlySortedSetValue {
  readonly type = 'zset';
  readonly peaks = new SizePeaks();
  private readonly order = new ElementTree(this.store, areas.order, true);
  private memberBytes = 0;
  /**
   * Where the last range began, until another member is asked for. Schedulers list the due members
   * and then remove them in turn, so the tree has their scores without a read of the index.
   */
  private listedAt = Infinity;

  get size(): number {
    return this.order.size;
  }

  get textLength(): number {
    return this.memberBytes;
  }

  get usageBytes(): number {
    return sortedSetUsageBytes(this.size, this.memberBytes);
  }

  /** Takes the content of a set in memory, in steps. This one must be empty. */
  *fill(set: ReadonlySortedSetValue): Generator<this, this, undefined> {
    while (this.size < set.size) {
      const count = Math.min(membersPerStep, set.size - this.size);
      set.forRange(this.size, count, (member, score) => this.append(member, score));
      yield this;
    }
    this.peaks.raiseTo(set.peaks.entries, set.peaks.elementBytes);
    return this;
  }

  /** Adds a new element that comes after all others. It reads nothing. */
  append(member: string, score: number): void {
    this.order.append(member, score);
    this.names.put(memberEntry(member, score));
    this.memberBytes += member.length;
  }

  scoreOf(member: string): number | undefined {
    return this.listedScoreOf(member) ?? this.names.get(member)?.number;
  }

  set(member: string, score: number): boolean {
    const former = this.scoreOf(member);
    if (former === score) return false;
    if (former === undefined) this.memberBytes += member.length;
    else this.order.delete(member, former);
    this.order.insert(member, score);
    this.names.put(memberEntry(member, score));
    this.peaks.raiseTo(this.size, member.length);
    return former === undefined;
  }

  delete(member: string): boolean {
    const score = this.scoreOf(member);
    if (score === undefined) return false;
    this.order.delete(member, score);
    this.removed(member, score);
    return true;
  }

  removeRange(position: number, count: number): void {
    this.order.removeRange(position, count, (member, score) => this.removed(member, score));
  }

  rankOf(member: string): number | undefined {
    const score = this.scoreOf(member);
    return score === undefined ? undefined : this.countBefore(before(score, member));
  }

  countBefore(isBefore: IsBefore): number {
    return this.order.countBefore(isBefore);
  }

  forRange(position: number, count: number, visit: (member: string, score: number) => void): void {
    this.order.forRange(position, count, visit);
    this.listedAt = position;
  }

  writeRange(position: number, count: number, isReverse: boolean, sink: ScoredSink): void {
    const write = (member: string, score: number) => {
      sink.text(member);
      sink.score(score);
    };
    if (!isReverse) return this.forRange(position, count, write);
    for (let left = count; left > 0; left -= reversedAtOnce) {
      const length = Math.min(left, reversedAtOnce);
      const elements: ScoredMember[] = [];
      this.forRange(position + left - length, length, (member, score) =>
        elements.push([member, score]),
      );
      for (const [member, score] of elements.reverse()) write(member, score);
    }
  }

  at(position: number): ScoredMember | undefined {
    return position < this.size ? this.order.at(position) : undefined;
  }

  scan(cursor: number, count: number): MapPage<number> {
    const entries: ScoredMember[] = [];
    if (this.size <= onePageMax) {
      this.forRange(0, this.size, (member, score) => entries.push([member, score]));
      return { next: 0, entries };
    }
    const page = this.names.page(cursor, count);
    for (const { name, number } of page.entries) entries.push([name, number]);
    return { next: page.next % cursorEnd, entries: inScoreOrder(entries) };
  }

  /** A copy in memory. */
  clone(): SortedSetValue {
    const leaves: ScoreLeaf[] = [];
    for (let from = 0; from < this.size; from += copiedPerLeaf) {
      const members: string[] = [];
      const scores: number[] = [];
      this.forRange(from, copiedPerLeaf, (member, score) => {
        members.push(member);
        scores.push(score);
      });
      const nextNumber = from + copiedPerLeaf < this.size ? leaves.length + 2 : 0;
      leaves.push(SortedSetValue.leafOf(leaves.length, nextNumber, members, scores));
    }
    return atOnce(SortedSetValue.of(leaves, this.peaks));
  }

  protected get figures(): number[] {
    const { peaks } = this;
    return [peaks.entries, peaks.elementBytes, this.memberBytes, ...this.order.figures];
  }

  protected restore(next: () => number): void {
    this.peaks.raiseTo(next(), next());
    this.memberBytes = next();
    this.order.restore(next);
  }

  private listedScoreOf(member: string): number | undefined {
    const listed = this.at(this.listedAt);
    if (listed?.[0] === member) return listed[1];
    this.listedAt = Infinity;
    return undefined;
  }

  private removed(member: string, score: number): void {
    this.names.delete(memberEntry(member, score));
    this.memberBytes -= member.length;
  }
}
