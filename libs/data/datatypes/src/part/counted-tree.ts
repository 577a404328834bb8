import { Branch, childrenMax, firstLeafOf } from './branch.ts';
import type { Node } from './branch.ts';
import { leavesPerStep } from './leaf.ts';
import type { Leaf } from './leaf.ts';
import type { PartList } from './part-list.ts';

const childrenMin = childrenMax / 4;
/**
 * The number of children per branch in a restored tree. It leaves some room, so the first
 * insertions split nothing.
 */
const childrenWhenBuilt = (childrenMax * 3) / 4;

/** A position in a tree: a leaf and an offset in it. Valid until the next change. */
export interface LeafPlace<L extends Leaf> {
  readonly leaf: L;
  readonly offset: number;
}

/**
 * A counted B+ tree: a sequence of elements in leaves of about a hundred each. Each branch knows
 * the number of elements below it. The element at a position, the position of an element and the
 * place of a key are therefore found in O(log n) (Knuth, The Art of Computer Programming, volume 3,
 * 6.2.3, on linear lists).
 *
 * The leaves are parts of a value and are numbered by its `PartList`, which several trees may
 * share. A small value is one leaf without a tree.
 */
export class CountedTree<L extends Leaf> {
  private readonly parts: PartList;
  private root: Node;
  private head: Leaf;
  private tail: Leaf;
  private total = 0;

  /** Creates a tree from an empty leaf, which gets its number here. */
  constructor(parts: PartList, leaf: L) {
    this.parts = parts;
    this.root = this.head = this.tail = leaf;
    parts.add(leaf);
  }

  /** Number of elements. */
  get size(): number {
    return this.total;
  }

  get first(): L {
    return this.head as L;
  }

  get last(): L {
    return this.tail as L;
  }

  next(leaf: L): L | null {
    return leaf.next as L | null;
  }

  previous(leaf: L): L | null {
    return leaf.previous as L | null;
  }

  /**
   * The place of the element at `position`, from 0 to `size`. For `size`, it is where an element
   * would be appended. O(1) in the first and the last leaf.
   */
  placeAt(position: number): LeafPlace<L> {
    if (position < this.head.size) return { leaf: this.head as L, offset: position };
    const inLast = position - (this.total - this.tail.size);
    if (inLast >= 0) return { leaf: this.tail as L, offset: inLast };
    let node = this.root;
    let offset = position;
    while (node instanceof Branch) {
      const { sizes } = node;
      let child = 0;
      const last = sizes.length - 1;
      while (child < last && offset >= (sizes[child] as number)) offset -= sizes[child++] as number;
      node = node.children[child] as Node;
    }
    return { leaf: node as L, offset };
  }

  /** Position of the first element of a leaf. */
  positionOf(leaf: L): number {
    let position = 0;
    let node: Node = leaf;
    for (let parent = node.parent; parent !== null; parent = node.parent) {
      const index = parent.positionOf(node);
      for (let i = 0; i < index; i++) position += parent.sizes[i] as number;
      node = parent;
    }
    return position;
  }

  /**
   * The last leaf for which `startsBefore` is true, or the first leaf if there is none.
   * `startsBefore` must be true up to some leaf and false from there on. To look up a key, let it
   * compare the key with the leaf's first one.
   */
  lastWhere(startsBefore: (leaf: L) => boolean): L {
    let node = this.root;
    while (node instanceof Branch) {
      node = node.children[lastChildWhere(node, node.children.length - 1, startsBefore)] as Node;
    }
    return node as L;
  }

  /**
   * Like `lastWhere`, for elements ordered primarily by a number, where `startsBefore` is false for
   * all leaves whose first number is above `limit`. A search in a large tree mostly waits for the
   * first elements of leaves that are not in the CPU cache. This method reads only the leaf that it
   * finds, and others with equal numbers.
   *
   * Elements are only inserted where a search leads. The first number of a child, recorded when its
   * branch got its present children, is therefore a lower bound for later ones. The recorded
   * numbers lead to the right leaf, or to one before it if the first elements of the right one were
   * removed.
   */
  lastWhereUpTo(
    limit: number,
    firstNumber: (leaf: L) => number,
    startsBefore: (leaf: L) => boolean,
  ): L {
    let node = this.root;
    while (node instanceof Branch) {
      const bounds: readonly number[] = (node.lowerBounds ??= node.children.map((child) =>
        firstNumber(firstLeafOf(child) as L),
      ));
      let child = lastUpTo(bounds, limit);
      const isEqual = child > 0 && bounds[child] === limit;
      if (isEqual && !startsBefore(firstLeafOf(node.children[child] as Node) as L)) {
        child = lastChildWhere(node, child - 1, startsBefore);
      }
      node = node.children[child] as Node;
    }
    let leaf: Leaf = node;
    while (leaf.previous !== null && !startsBefore(leaf as L)) leaf = leaf.previous;
    return leaf as L;
  }

  /** Must be called before the elements of a leaf change in any way. */
  willChange(leaf: L): void {
    this.parts.willChange(leaf);
  }

  /**
   * Must be called after `by` elements were added to a leaf, or removed if it is negative; 0 if
   * elements changed their size. Splits a leaf that became too large and merges one that became too
   * small.
   */
  resized(leaf: L, by: number): void {
    this.count(leaf, by);
    if (leaf.isFull) this.splitLeaf(leaf);
    else if (leaf.size === 0) this.removeEmpty(leaf);
    else if (by <= 0 && leaf.isSparse) this.mergeLeaf(leaf);
  }

  /**
   * Appends a leaf with elements to a tree that is not empty. With ascending elements this is
   * cheaper than splitting the last leaf in halves, and the earlier leaves stay full.
   */
  append(leaf: L): void {
    this.insertAfter(this.tail, leaf);
    this.total += leaf.size;
  }

  /** Works like {@link append}, but the single leaf of an empty tree takes the elements instead. */
  extend(leaf: L): void {
    if (leaf.size === 0) return;
    if (this.total > 0) return this.append(leaf);
    const { size } = leaf;
    this.parts.willChange(this.head);
    this.head.absorb(leaf);
    this.total = size;
  }

  /** The leaves in order. */
  *leaves(): Generator<L, void, undefined> {
    for (let leaf: Leaf | null = this.head; leaf !== null; leaf = leaf.next) yield leaf as L;
  }

  /** Removes a leaf with all its elements. */
  removeLeaf(leaf: L): void {
    if (leaf.parent === null) throw new RangeError('the last leaf stays');
    this.parts.remove(leaf);
    this.count(leaf, -leaf.size);
    this.unlink(leaf);
  }

  /** Removes all leaves from the list of parts. The tree must not be used afterwards. */
  drop(): void {
    for (let leaf: Leaf | null = this.head; leaf !== null; leaf = leaf.next)
      this.parts.remove(leaf);
  }

  /**
   * Replaces everything with these leaves in order, in steps. The list of parts must already
   * contain them.
   */
  *restore(leaves: readonly L[]): Generator<undefined, void, undefined> {
    let previous: Leaf | null = null;
    let total = 0;
    for (const [i, leaf] of leaves.entries()) {
      if (i % leavesPerStep === leavesPerStep - 1) yield;
      leaf.previous = previous;
      leaf.next = null;
      if (previous !== null) previous.next = leaf;
      previous = leaf;
      total += leaf.size;
    }
    this.head = leaves[0] as L;
    this.tail = leaves[leaves.length - 1] as L;
    this.total = total;
    let level: readonly Node[] = leaves;
    while (level.length > 1) level = yield* branchesOf(level);
    this.root = level[0] as Node;
    this.root.parent = null;
  }

  private count(leaf: Leaf, by: number): void {
    if (by === 0) return;
    this.total += by;
    let node: Node = leaf;
    for (let parent = node.parent; parent !== null; parent = node.parent) {
      const index = parent.positionOf(node);
      parent.sizes[index] = (parent.sizes[index] as number) + by;
      node = parent;
    }
  }

  private splitLeaf(leaf: Leaf): void {
    this.parts.willChange(leaf);
    const before = leaf.size;
    const upper = leaf.split();
    // The elements are counted again where they are inserted.
    this.count(leaf, leaf.size - before);
    this.insertAfter(leaf, upper);
    this.total += upper.size;
    if (leaf.isFull) this.splitLeaf(leaf);
    if (upper.isFull) this.splitLeaf(upper);
  }

  private insertAfter(leaf: Leaf, added: Leaf): void {
    this.parts.willChange(leaf);
    added.previous = leaf;
    added.next = leaf.next;
    if (leaf.next === null) this.tail = added;
    else leaf.next.previous = added;
    leaf.next = added;
    this.parts.add(added);
    this.insertNode(leaf, added);
  }

  /** Inserts a node after its left neighbour. */
  private insertNode(left: Node, added: Node): void {
    let { parent } = left;
    if (parent === null) {
      parent = new Branch();
      parent.insert(0, left);
      this.root = parent;
    }
    parent.insert(parent.positionOf(left) + 1, added);
    if (parent.children.length <= childrenMax) {
      refreshSizes(parent);
      return;
    }
    const sibling = new Branch();
    // At the right end elements are usually appended, so the earlier branches stay full.
    const isLast = added === parent.children[childrenMax];
    parent.moveFrom(isLast ? childrenMax - 1 : childrenMax / 2, sibling);
    refreshSizes(parent);
    this.insertNode(parent, sibling);
  }

  private removeEmpty(leaf: Leaf): void {
    if (leaf.parent === null) return;
    this.parts.remove(leaf);
    this.unlink(leaf);
  }

  private mergeLeaf(leaf: Leaf): void {
    const { previous, next } = leaf;
    if (previous !== null && previous.canAbsorb(leaf)) this.mergeInto(previous, leaf);
    else if (next !== null && leaf.canAbsorb(next)) this.mergeInto(leaf, next);
  }

  private mergeInto(target: Leaf, leaf: Leaf): void {
    // A removed leaf cannot be loaded.
    target.load();
    leaf.load();
    this.parts.willChange(target);
    this.parts.remove(leaf);
    const { size } = leaf;
    this.count(leaf, -size);
    target.absorb(leaf);
    this.count(target, size);
    this.unlink(leaf);
  }

  /** Removes a leaf whose elements are no longer counted. */
  private unlink(leaf: Leaf): void {
    const { previous, next } = leaf;
    if (previous === null) this.head = next as Leaf;
    else {
      this.parts.willChange(previous);
      previous.next = next;
    }
    if (next === null) this.tail = previous as Leaf;
    else next.previous = previous;
    this.removeNode(leaf);
  }

  private removeNode(node: Node): void {
    const parent = node.parent as Branch;
    parent.removeAt(parent.positionOf(node));
    node.parent = null;
    if (parent === this.root) {
      if (parent.children.length > 1) return;
      this.root = parent.children[0] as Node;
      this.root.parent = null;
      return;
    }
    if (parent.children.length === 0) this.removeNode(parent);
    else if (parent.children.length < childrenMin) this.mergeBranch(parent);
  }

  private mergeBranch(branch: Branch): void {
    const parent = branch.parent as Branch;
    const position = parent.positionOf(branch);
    const left = parent.children[position - 1] as Branch | undefined;
    const right = parent.children[position + 1] as Branch | undefined;
    const [target, source] = left === undefined ? [branch, right] : [left, branch];
    if (source === undefined) return;
    if (target.children.length + source.children.length > childrenWhenBuilt) return;
    source.moveFrom(0, target);
    parent.sizes[parent.positionOf(target)] = target.size;
    this.removeNode(source);
  }
}

/** The last child up to `last` whose first leaf starts before the boundary, or the first child. */
function lastChildWhere<L extends Leaf>(
  { children }: Branch,
  last: number,
  startsBefore: (leaf: L) => boolean,
): number {
  let low = 0;
  let high = last;
  while (low < high) {
    const middle = (low + high + 1) >> 1;
    if (startsBefore(firstLeafOf(children[middle] as Node) as L)) low = middle;
    else high = middle - 1;
  }
  return low;
}

/** The index of the last number not above `limit`; 0 if there is none. */
function lastUpTo(numbers: readonly number[], limit: number): number {
  let low = 0;
  let high = numbers.length - 1;
  while (low < high) {
    const middle = (low + high + 1) >> 1;
    if ((numbers[middle] as number) <= limit) low = middle;
    else high = middle - 1;
  }
  return low;
}

/** Recounts the elements below a branch and its ancestors. */
function refreshSizes(branch: Branch): void {
  let node = branch;
  for (let parent = node.parent; parent !== null; parent = parent.parent) {
    parent.sizes[parent.positionOf(node)] = node.size;
    node = parent;
  }
}

function* branchesOf(nodes: readonly Node[]): Generator<undefined, Branch[], undefined> {
  const perBranch = Math.ceil(nodes.length / Math.ceil(nodes.length / childrenWhenBuilt));
  const branches: Branch[] = [];
  for (let from = 0; from < nodes.length; from += perBranch) {
    yield;
    const branch = new Branch();
    for (const node of nodes.slice(from, from + perBranch)) {
      branch.insert(branch.children.length, node);
    }
    branches.push(branch);
  }
  return branches;
}
