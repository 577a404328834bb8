import { PartitionedMap } from '../map/partitioned-map.ts';
import type { MapPage } from '../map/partitioned-map.ts';
import {
  arrayBytes,
  heapNumberBytes,
  mapBytes,
  mapEntryBytes,
  objectBytes,
} from '../memory/heap-bytes.ts';
import { rootBytes } from '../part/branch.ts';
import { CountedTree } from '../part/counted-tree.ts';
import { leavesInOrder } from '../part/leaf.ts';
import { PartList } from '../part/part-list.ts';
import type { PartOwner } from '../part/part.ts';
import type { ScoredSink } from '../string/element-sink.ts';
import { assertAscending, elementsMax, ScoreLeaf } from './score-leaf.ts';
import type { IsBefore } from './score-order.ts';

/** Memory of the tree with its map and its list of parts. */
const treeBytes =
  objectBytes(4) + objectBytes(6) + objectBytes(5) + objectBytes(8) + arrayBytes(1) + 64;
/** Memory of a leaf without its elements, and its share of the branches above. */
const leafBytes = objectBytes(12) + 2 * arrayBytes(0) + 32;
/**
 * Memory of an element in its leaf, and of its string apart from the characters: header and average
 * padding.
 */
const elementBytes = 2 * 10 + 20;
/** Memory of a leaf with the spare room of arrays that have grown. */
const leafHeapBytes = objectBytes(13) + 2 * arrayBytes(16) + 32;
/** The place of an element in both arrays. It stays when the element goes. */
const placeBytes = 16;
/** The average number of entries in a part of the map, at most. */
const onePartMax = 512;

/** The elements of a large sorted set: in order, and each member with its score. */
export class ScoreTree {
  readonly partList: PartList;
  private readonly tree: CountedTree<ScoreLeaf>;
  /** Derived from the leaves; not part of checkpoints. */
  private readonly scores = new PartitionedMap<number>();

  /** Total length of the members. */
  memberBytes = 0;
  /** Memory of the scores in the map. Small integers take none. */
  private scoreBytes = 0;
  /** The largest size before a removal. Noting it there keeps insertions free of it. */
  private peak = 0;

  /** Creates an empty tree. */
  constructor(owner: PartOwner) {
    this.partList = new PartList(owner, (part) => (part as ScoreLeaf).previous);
    this.tree = new CountedTree(this.partList, new ScoreLeaf());
  }

  /** Replaces everything with the elements of one leaf. */
  fill(leaf: ScoreLeaf): void {
    const { first } = this.tree;
    this.tree.willChange(first);
    first.absorb(leaf);
    leaf.forRange(0, leaf.size, (member, score) => {
      this.scores.set(member, unboxed(score));
      this.count(member, score, 1);
    });
    this.tree.resized(first, leaf.size);
  }

  /**
   * Replaces everything with stored leaves, in steps of one leaf. Throws a RangeError unless they
   * form a sorted set.
   */
  *restore(leaves: readonly ScoreLeaf[]): Generator<undefined, void, undefined> {
    yield* this.partList.restore(leaves);
    yield;
    const ordered = yield* leavesInOrder(leaves);
    yield* assertAscending(ordered);
    for (const leaf of ordered) {
      yield;
      leaf.forRange(0, leaf.size, (member, score) => {
        this.count(member, score, 1);
        if (!this.scores.set(member, unboxed(score))) throw new RangeError('a member comes twice');
      });
    }
    yield* this.tree.restore(ordered);
  }

  get size(): number {
    return this.tree.size;
  }

  /** Estimated memory in bytes, assuming members of average length. */
  get memoryBytes(): number {
    const { size } = this;
    const contentBytes = this.memberBytes + this.scoreBytes;
    const map = size <= onePartMax ? mapBytes(size) : size * mapEntryBytes;
    return treeBytes + this.partList.count * leafBytes + map + size * elementBytes + contentBytes;
  }

  /** The memory on this node. */
  get heapBytes(): number {
    const { size, peak } = this;
    const leaves = this.partList.count;
    const structure = treeBytes + leaves * leafHeapBytes + (leaves > 1 ? rootBytes : 0);
    const vacated = Math.max(0, Math.min(peak, leaves * elementsMax) - size);
    const elements =
      size * elementBytes + vacated * placeBytes + this.memberBytes + this.scoreBytes;
    return structure + this.scores.tableBytes + elements;
  }

  /** The lowest score. The tree must not be empty. */
  get firstScore(): number {
    return this.tree.first.firstScore;
  }

  /** The only leaf; null if there are several. */
  get onlyLeaf(): ScoreLeaf | null {
    return this.partList.count === 1 ? this.tree.first : null;
  }

  scoreOf(member: string): number | undefined {
    return this.scores.get(member);
  }

  /** Adds an element, or moves it to another score. Returns true if it is new. */
  set(member: string, score: number): boolean {
    const former = this.scores.exchange(member, unboxed(score));
    if (former === score) {
      if (!Object.is(former, score)) this.scores.set(member, former);
      return false;
    }
    let own = member;
    if (former !== undefined) {
      const source = this.leafFor(member, former);
      this.tree.willChange(source);
      if (source.move(member, former, score)) {
        this.count(member, former, -1);
        this.count(member, score, 1);
        return false;
      }
      // Keeps the existing string, which has already left the garbage collector's young generation.
      own = this.take(source, member, former);
    }
    const leaf = this.leafFor(own, score);
    this.tree.willChange(leaf);
    leaf.insert(leaf.placeOf(own, score), own, score);
    this.count(own, score, 1);
    this.tree.resized(leaf, 1);
    return former === undefined;
  }

  /** Returns true if the member existed. */
  delete(member: string): boolean {
    const score = this.scores.get(member);
    if (score === undefined) return false;
    this.peak = Math.max(this.peak, this.size);
    this.scores.delete(member);
    this.take(this.leafFor(member, score), member, score);
    return true;
  }

  removeRange(position: number, count: number): void {
    this.peak = Math.max(this.peak, this.size);
    let rest = count;
    while (rest > 0) {
      const { leaf, offset } = this.tree.placeAt(position);
      const some = Math.min(rest, leaf.size - offset);
      rest -= some;
      leaf.forRange(offset, offset + some, (member, score) => {
        this.scores.delete(member);
        this.count(member, score, -1);
      });
      if (some === leaf.size && leaf.parent !== null) {
        this.tree.removeLeaf(leaf);
        continue;
      }
      this.tree.willChange(leaf);
      leaf.remove(offset, some);
      this.tree.resized(leaf, -some);
    }
  }

  rankOf(member: string): number | undefined {
    const score = this.scores.get(member);
    if (score === undefined) return undefined;
    const leaf = this.leafFor(member, score);
    return this.tree.positionOf(leaf) + leaf.placeOf(member, score);
  }

  countBefore(isBefore: IsBefore): number {
    const leaf = this.leafOf(isBefore);
    return this.tree.positionOf(leaf) + leaf.countBefore(isBefore);
  }

  forRange(position: number, count: number, visit: (member: string, score: number) => void): void {
    const place = this.tree.placeAt(position);
    let { offset } = place;
    let rest = count;
    for (let leaf: ScoreLeaf | null = place.leaf; leaf !== null; leaf = this.tree.next(leaf)) {
      const end = Math.min(leaf.size, offset + rest);
      leaf.forRange(offset, end, visit);
      rest -= end - offset;
      if (rest === 0) return;
      offset = 0;
    }
  }

  /** See `SortedSetValue.writeRange`. */
  writeRange(position: number, count: number, isReverse: boolean, sink: ScoredSink): void {
    let { leaf, offset } = this.tree.placeAt(isReverse ? position + count - 1 : position);
    for (let i = 0; i < count; i++, offset += isReverse ? -1 : 1) {
      if (offset < 0 || offset === leaf.size) {
        leaf = (isReverse ? leaf.previous : leaf.next) as ScoreLeaf;
        offset = isReverse ? leaf.size - 1 : 0;
      }
      sink.text(leaf.members[offset] as string);
      sink.score(leaf.scores[offset] as number);
    }
  }

  /** See `PartitionedMap.scan`. */
  scan(cursor: number, count: number): MapPage<number> {
    return this.scores.scan(cursor, count);
  }

  /** The leaf that contains the boundary. */
  private leafOf(isBefore: IsBefore): ScoreLeaf {
    return this.tree.lastWhere(({ firstScore, firstMember }) => isBefore(firstScore, firstMember));
  }

  /** Removes an existing element and returns its member. */
  private take(leaf: ScoreLeaf, member: string, score: number): string {
    this.tree.willChange(leaf);
    const [taken] = leaf.remove(leaf.placeOf(member, score), 1) as [string];
    this.count(taken, score, -1);
    this.tree.resized(leaf, -1);
    return taken;
  }

  /** The leaf where an element is or would be. */
  private leafFor(member: string, score: number): ScoreLeaf {
    return this.tree.lastWhereUpTo(
      score,
      firstScoreOf,
      ({ firstScore, firstMember }) =>
        firstScore < score || (firstScore === score && firstMember <= member),
    );
  }

  private count(member: string, score: number, sign: 1 | -1): void {
    this.memberBytes += sign * member.length;
    if (!isSmall(score)) this.scoreBytes += sign * heapNumberBytes;
  }
}

function firstScoreOf({ firstScore }: ScoreLeaf): number {
  return firstScore;
}

function isSmall(score: number): boolean {
  return score === (score | 0) && !Object.is(score, -0);
}

/** A small integer that comes from an array of doubles may be an object on the heap. */
function unboxed(score: number): number {
  return isSmall(score) ? score | 0 : score;
}
