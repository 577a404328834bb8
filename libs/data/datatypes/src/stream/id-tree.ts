import { CountedTree } from '../part/counted-tree.ts';
import type { LeafPlace } from '../part/counted-tree.ts';
import type { PartList } from '../part/part-list.ts';
import { idsPerLeafMax } from './id-leaf.ts';
import type { IdLeaf } from './id-leaf.ts';
import { compareStreamIds, streamIdMin } from './stream-id.ts';
import type { StreamId } from './stream-id.ts';

/** Ids in ascending order, each with the data of its leaf. */
export class IdTree<L extends IdLeaf> {
  private readonly tree: CountedTree<L>;

  /** `leaf` must be empty. */
  constructor(parts: PartList, leaf: L) {
    this.tree = new CountedTree(parts, leaf);
  }

  get size(): number {
    return this.tree.size;
  }

  /** null if there are no ids. */
  get firstId(): StreamId | null {
    return this.size === 0 ? null : this.tree.first.idAt(0);
  }

  get lastId(): StreamId | null {
    const { last } = this.tree;
    return this.size === 0 ? null : last.idAt(last.size - 1);
  }

  /** The position of an id; null if it does not exist. */
  find(id: StreamId): LeafPlace<L> | null {
    const { leaf, offset } = this.placeFor(id);
    return leaf.holds(offset, id) ? { leaf, offset } : null;
  }

  /** The position of the first id not below this one; null if there is none. */
  seek(id: StreamId): LeafPlace<L> | null {
    const { leaf, offset } = this.placeFor(id);
    return this.settled(leaf, offset);
  }

  /** The next position; null at the end. */
  after({ leaf, offset }: LeafPlace<L>): LeafPlace<L> | null {
    return this.settled(leaf, offset + 1);
  }

  /** The first position; null if there are no ids. */
  first(): LeafPlace<L> | null {
    return this.seek(streamIdMin);
  }

  /** The leaves that hold this id or later ones. */
  *leavesFrom(id: StreamId): Generator<L, void, undefined> {
    for (let leaf = this.seek(id)?.leaf ?? null; leaf !== null; leaf = this.tree.next(leaf)) {
      yield leaf;
    }
  }

  /** Makes room for a new id. The caller adds the leaf's data for it before {@link inserted}. */
  placeToInsert(id: StreamId): LeafPlace<L> {
    const place = this.placeFor(id);
    this.tree.willChange(place.leaf);
    return place;
  }

  /** Must be called after an id was put into a leaf. */
  inserted({ leaf, offset }: LeafPlace<L>): void {
    if (leaf.size <= idsPerLeafMax || offset !== leaf.size - 1 || leaf !== this.tree.last) {
      this.tree.resized(leaf, 1);
      return;
    }
    // Ids usually ascend, so the full leaf stays as it is.
    const added = leaf.fresh() as L;
    leaf.moveFrom(offset, added);
    this.tree.append(added);
  }

  willChange(leaf: L): void {
    this.tree.willChange(leaf);
  }

  remove({ leaf, offset }: LeafPlace<L>): void {
    this.tree.willChange(leaf);
    leaf.remove(offset);
    this.tree.resized(leaf, -1);
  }

  /** Appends the ids of a leaf. Throws a RangeError unless they ascend from the last one on. */
  extend(leaf: L): void {
    for (let offset = 0, former = this.lastId; offset < leaf.size; former = leaf.idAt(offset++)) {
      if (former !== null && compareStreamIds(former, leaf.idAt(offset)) >= 0) {
        throw new RangeError('ids do not ascend');
      }
    }
    this.tree.extend(leaf);
  }

  /** The leaves in order. */
  leaves(): Iterable<L> {
    return this.tree.leaves();
  }

  /** Removes all leaves from the list of parts. */
  drop(): void {
    this.tree.drop();
  }

  /** Replaces everything with these leaves in order, in steps. */
  restore(leaves: readonly L[]): Generator<undefined, void, undefined> {
    return this.tree.restore(leaves);
  }

  private placeFor(id: StreamId): LeafPlace<L> {
    const leaf = this.tree.lastWhere((candidate) => candidate.startsUpTo(id));
    return { leaf, offset: leaf.offsetFrom(id) };
  }

  private settled(leaf: L, offset: number): LeafPlace<L> | null {
    if (offset < leaf.size) return { leaf, offset };
    const next = this.tree.next(leaf);
    return next === null ? null : { leaf: next, offset: 0 };
  }
}
