import type { IsBefore } from '../sorted-set/score-order.ts';
import { unshared } from '../string/byte-strings.ts';
import type { Area, ElementStore } from './element-store.ts';
import type { TreeNode } from './tree-node.ts';
import { TreeNodes } from './tree-nodes.ts';

/** A leaf below this fill joins a neighbour, if both together stay below the second. */
const sparseFill = 1 / 4;
const joinedFillMax = 3 / 4;

/** An entry of a node, and the entries that lead to it from the root. */
interface Path {
  readonly node: TreeNode;
  readonly slot: number;
  readonly parent: Path | null;
}

export type VisitElement = (text: string, score: number) => void;

/**
 * A sequence of elements, each a text with a score, as a counted B+ tree whose nodes are records.
 * Any operation loads one node of each level, and nothing else need be in memory.
 *
 * A sorted tree changes by {@link insert}, {@link delete} and in order by {@link append}. Any other
 * is an array, which changes by position alone.
 *
 * Nodes leave memory only before a descent, so those of a path stay valid until the next one.
 */
export class ElementTree {
  size = 0;
  private readonly store: ElementStore;
  private readonly nodes: TreeNodes;
  private readonly isSorted: boolean;
  /** It is 0 until the first element. */
  private root = 0;

  constructor(store: ElementStore, area: Area, isSorted: boolean) {
    this.store = store;
    this.nodes = new TreeNodes(store, area);
    this.isSorted = isSorted;
  }

  /** What the header of the value must hold. */
  get figures(): number[] {
    return [this.root, this.size, this.nodes.lastNumber];
  }

  restore(next: () => number): void {
    this.root = next();
    this.size = next();
    this.nodes.lastNumber = next();
  }

  /** The element at an existing position. */
  at(position: number): readonly [text: string, score: number] {
    const { node, slot } = this.pathTo(position);
    return [node.texts[slot] as string, node.scores[slot] as number];
  }

  /** Visits up to `count` elements from a position on. The tree must not change meanwhile. */
  forRange(position: number, count: number, visit: VisitElement): void {
    const end = Math.min(this.size, position + count);
    for (let at = position; at < end;) {
      const { node, slot } = this.pathTo(at);
      for (let i = slot; i < node.length && at < end; i++, at++) {
        visit(node.texts[i] as string, node.scores[i] as number);
      }
    }
  }

  /** The number of elements before a boundary. */
  countBefore(isBefore: IsBefore): number {
    if (this.size === 0) return 0;
    const { slot, parent } = this.pathOf(isBefore);
    let count = slot;
    for (let path = parent; path !== null; path = path.parent) {
      count += path.node.countBefore(path.slot);
    }
    return count;
  }

  /** Adds an element that does not exist. */
  insert(text: string, score: number): void {
    const path = this.pathOf(upTo(score, text));
    path.node.insert(path.slot, score, text);
    this.resized(path, 1);
    this.split(path, isAtEnd(path));
  }

  /** Adds an element behind all others. It reads no node that earlier calls have filled. */
  append(text: string, score: number): void {
    const path = this.pathTo(this.size);
    path.node.insert(path.slot, score, text);
    this.resized(path, 1);
    for (const filled of this.split(path, true)) this.store.release(filled);
  }

  /** Removes an existing element. */
  delete(text: string, score: number): void {
    const path = this.pathOf(upTo(score, text));
    if (path.node.texts[path.slot - 1] !== text) throw this.store.missing('an element');
    this.removeAt({ ...path, slot: path.slot - 1 }, 1);
  }

  replace(position: number, text: string, score: number): void {
    const path = this.pathTo(position);
    path.node.replace(path.slot, score, text);
    this.store.use(path.node, true);
    this.split(path, false);
  }

  /** Removes existing elements, and then visits them. */
  removeRange(position: number, count: number, visit?: VisitElement): void {
    for (let rest = count; rest > 0;) {
      const path = this.pathTo(position);
      const texts = path.node.texts.slice(path.slot, path.slot + rest);
      const scores = path.node.scores.slice(path.slot, path.slot + rest);
      if (texts.length === 0) throw this.store.missing('an element');
      this.removeAt(path, texts.length);
      rest -= texts.length;
      texts.forEach((text, i) => visit?.(text, scores[i] as number));
    }
  }

  private descend(): TreeNode {
    this.store.makeRoom();
    if (this.root === 0) this.root = this.nodes.create(false).number;
    return this.nodes.get(this.root);
  }

  /** With `size` as the position, the path ends behind the last element. */
  private pathTo(position: number): Path {
    let node = this.descend();
    let parent: Path | null = null;
    let rest = position;
    let size = this.size;
    while (node.isBranch) {
      const { counts } = node;
      let slot = counts.length - 1;
      const beforeLast = size - (counts[slot] as number);
      if (rest >= beforeLast) rest -= beforeLast;
      else for (slot = 0; rest >= (counts[slot] as number); slot++) rest -= counts[slot] as number;
      size = counts[slot] as number;
      parent = { node, slot, parent };
      node = this.nodes.get(node.children[slot] as number);
    }
    return { node, slot: rest, parent };
  }

  /** It ends behind the last element before the boundary, or where the next leaf begins. */
  private pathOf(isBefore: IsBefore): Path {
    let node = this.descend();
    let parent: Path | null = null;
    while (node.isBranch) {
      const slot = node.search(1, isBefore) - 1;
      parent = { node, slot, parent };
      node = this.nodes.get(node.children[slot] as number);
    }
    return { node, slot: node.search(0, isBefore), parent };
  }

  private resized({ node, parent }: Path, by: number): void {
    this.size += by;
    this.store.use(node, true);
    for (let path = parent; path !== null; path = path.parent) {
      (path.node.counts[path.slot] as number) += by;
      this.store.use(path.node, true);
    }
  }

  /**
   * Splits the full nodes of a path, and returns their lower halves.
   *
   * @param isAppended whether they keep all but their last entry, because more will follow it
   */
  private split(from: Path, isAppended: boolean): TreeNode[] {
    const lowers: TreeNode[] = [];
    for (let path: Path | null = from; path?.node.isFull === true; path = path.parent) {
      const lower = path.node;
      const upper = this.nodes.create(lower.isBranch);
      lower.moveTo(upper, isAppended ? lower.length - 1 : lower.length >> 1);
      const { node: parent, slot } = path.parent ?? this.addRoot(lower);
      parent.counts[slot] = lower.size;
      parent.insertChild(slot + 1, ...this.separatorOf(lower, upper), upper);
      for (const node of [upper, lower, parent]) this.store.use(node, true);
      lowers.push(lower);
    }
    return lowers;
  }

  private addRoot(child: TreeNode): Path {
    const node = this.nodes.create(true);
    node.insertChild(0, 0, '', child);
    this.root = node.number;
    return { node, slot: 0, parent: null };
  }

  /** Between leaves it is as short as it can be, so that a branch has many children. */
  private separatorOf(lower: TreeNode, upper: TreeNode): [score: number, text: string] {
    if (!this.isSorted) return [0, ''];
    const score = upper.scores[0] as number;
    const text = upper.texts[0] as string;
    if (upper.isBranch) return [score, text];
    if (lower.scores.at(-1) !== score) return [score, ''];
    const last = lower.texts.at(-1) as string;
    let same = 0;
    while (last.charCodeAt(same) === text.charCodeAt(same)) same++;
    return [score, unshared(text.slice(0, same + 1))];
  }

  private removeAt(from: Path, count: number): void {
    from.node.remove(from.slot, count);
    this.resized(from, -count);
    let path = from;
    for (; path.node.length === 0 && path.parent !== null; path = path.parent) {
      this.removeChild(path.parent.node, path.parent.slot, path.node);
    }
    // The ends of a queue empty by themselves.
    if (path === from && path.slot > 0) this.joinIfSparse(path);
    for (let root = this.nodes.get(this.root); root.children.length === 1;) {
      this.root = root.children[0] as number;
      this.nodes.delete(root);
      root = this.nodes.get(this.root);
    }
  }

  /** The counts of the neighbours tell whether reading one is worthwhile. */
  private joinIfSparse({ node, parent }: Path): void {
    if (parent === null || node.fill >= sparseFill) return;
    const { counts, children } = parent.node;
    const lengthMax = (node.length * joinedFillMax) / node.fill;
    const slot = [parent.slot - 1, parent.slot].find(
      (first) => (counts[first] ?? Infinity) + (counts[first + 1] ?? Infinity) <= lengthMax,
    );
    if (slot === undefined) return;
    const lower = this.nodes.get(children[slot] as number);
    const upper = this.nodes.get(children[slot + 1] as number);
    if (lower.fill + upper.fill > 1) return;
    upper.moveTo(lower, 0);
    this.store.use(lower, true);
    counts[slot] = lower.length;
    this.removeChild(parent.node, slot + 1, upper);
  }

  private removeChild(parent: TreeNode, slot: number, child: TreeNode): void {
    this.nodes.delete(child);
    parent.remove(slot, 1);
    this.store.use(parent, true);
  }
}

/** The elements up to and including this one. */
function upTo(score: number, text: string): IsBefore {
  return (otherScore, other) => otherScore < score || (otherScore === score && other <= text);
}

function isAtEnd(from: Path): boolean {
  for (let path: Path | null = from; path !== null; path = path.parent) {
    if (path.slot < path.node.length - 1) return false;
  }
  return true;
}
