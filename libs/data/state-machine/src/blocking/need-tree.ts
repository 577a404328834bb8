/** Something with a place in a queue. No two items of a tree share one. */
export interface Ordered {
  readonly order: number;
}

interface Node<Item, Need> {
  readonly item: Item;
  readonly need: Need;
  /** The least need in its subtree. */
  least: Need;
  left: Tree<Item, Need>;
  right: Tree<Item, Need>;
}

type Tree<Item, Need> = Node<Item, Need> | null;

export const isLower = (a: number, b: number): boolean => a < b;

/**
 * A queue whose items each have a need, such as a number of elements. It finds the first item whose
 * need is met in O(log n), however many before it need more. It is a treap by `order`.
 */
export class NeedTree<Item extends Ordered, Need> {
  readonly #isLess: (a: Need, b: Need) => boolean;
  #root: Tree<Item, Need> = null;

  constructor(isLess: (a: Need, b: Need) => boolean) {
    this.#isLess = isLess;
  }

  get isEmpty(): boolean {
    return this.#root === null;
  }

  get least(): Need | undefined {
    return this.#root?.least;
  }

  needOf({ order }: Item): Need | undefined {
    let node = this.#root;
    while (node !== null && node.item.order !== order)
      node = order < node.item.order ? node.left : node.right;
    return node?.need;
  }

  set(item: Item, need: Need): void {
    const former = this.needOf(item);
    if (former === need) return;
    if (former !== undefined) this.delete(item);
    this.#root = this.#with(this.#root, { item, need, least: need, left: null, right: null });
  }

  delete({ order }: Item): void {
    this.#root = this.#without(this.#root, order);
  }

  /**
   * The first item behind this order whose need is met.
   * @param isMet if it holds for a need, it must hold for all lesser ones
   */
  first(isMet: (need: Need) => boolean, afterOrder = 0): Item | undefined {
    return firstIn(this.#root, isMet, afterOrder);
  }

  /** All items whose need is met, in order. By default, every need is. */
  all(isMet: (need: Need) => boolean = () => true): Item[] {
    const items: Item[] = [];
    for (let item = this.first(isMet); item; item = this.first(isMet, item.order)) items.push(item);
    return items;
  }

  #with(node: Tree<Item, Need>, added: Node<Item, Need>): Node<Item, Need> {
    if (node === null) return added;
    const isLeft = added.item.order < node.item.order;
    const child = this.#with(isLeft ? node.left : node.right, added);
    if (priorityOf(child) <= priorityOf(node))
      return isLeft ? this.#link(node, child, node.right) : this.#link(node, node.left, child);
    return isLeft
      ? this.#link(child, child.left, this.#link(node, child.right, node.right))
      : this.#link(child, this.#link(node, node.left, child.left), child.right);
  }

  #without(node: Tree<Item, Need>, order: number): Tree<Item, Need> {
    if (node === null) return null;
    const { item, left, right } = node;
    if (order === item.order) return this.#joined(left, right);
    return order < item.order
      ? this.#link(node, this.#without(left, order), right)
      : this.#link(node, left, this.#without(right, order));
  }

  #joined(left: Tree<Item, Need>, right: Tree<Item, Need>): Tree<Item, Need> {
    if (left === null || right === null) return left ?? right;
    return priorityOf(left) > priorityOf(right)
      ? this.#link(left, left.left, this.#joined(left.right, right))
      : this.#link(right, this.#joined(left, right.left), right.right);
  }

  #link(node: Node<Item, Need>, left: Tree<Item, Need>, right: Tree<Item, Need>): Node<Item, Need> {
    node.left = left;
    node.right = right;
    node.least = left !== null && this.#isLess(left.least, node.need) ? left.least : node.need;
    if (right !== null && this.#isLess(right.least, node.least)) node.least = right.least;
    return node;
  }
}

function firstIn<Item extends Ordered, Need>(
  node: Tree<Item, Need>,
  isMet: (need: Need) => boolean,
  afterOrder: number,
): Item | undefined {
  while (node !== null && node.item.order <= afterOrder) node = node.right;
  if (node === null || !isMet(node.least)) return undefined;
  return (
    firstIn(node.left, isMet, afterOrder) ??
    (isMet(node.need) ? node.item : firstIn(node.right, isMet, afterOrder))
  );
}

/** A hash of the order keeps the tree balanced without random numbers. */
function priorityOf({ item: { order } }: { readonly item: Ordered }): number {
  const mixed = Math.imul(order ^ (order >>> 16), 0x85ebca6b);
  return Math.imul(mixed ^ (mixed >>> 13), 0xc2b2ae35);
}
