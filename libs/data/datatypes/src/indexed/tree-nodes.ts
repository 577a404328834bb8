import type { Area, ElementStore } from './element-store.ts';
import { TreeNode } from './tree-node.ts';
import type { NodeOwner } from './tree-node.ts';

const numbersEnd = 2 ** 32;

/** The nodes of one tree by number. They load on use, and no number is given twice. */
export class TreeNodes implements NodeOwner {
  lastNumber = 0;
  private readonly store: ElementStore;
  private readonly area: Area;
  private readonly loaded = new Map<number, TreeNode>();

  constructor(store: ElementStore, area: Area) {
    this.store = store;
    this.area = area;
  }

  get(number: number): TreeNode {
    const known = this.loaded.get(number);
    if (known !== undefined) {
      this.store.use(known, false);
      return known;
    }
    const record = this.store.get(this.area, number % numbersEnd, keyOf(number));
    if (record === null) throw this.store.missing(`node ${number}`);
    return this.keep(TreeNode.decoded(this, number, record), false);
  }

  create(isBranch: boolean): TreeNode {
    return this.keep(new TreeNode(this, ++this.lastNumber, isBranch), true);
  }

  delete(node: TreeNode): void {
    this.store.forget(node);
    this.loaded.delete(node.number);
    this.store.delete(this.area, node.number % numbersEnd, keyOf(node.number));
  }

  writeNode(node: TreeNode): void {
    this.store.put(this.area, node.number % numbersEnd, keyOf(node.number), node.encode());
  }

  nodeUnloaded({ number }: TreeNode): void {
    this.loaded.delete(number);
  }

  private keep(node: TreeNode, isChanged: boolean): TreeNode {
    this.loaded.set(node.number, node);
    this.store.keep(node, isChanged);
    return node;
  }
}

/** A queue that lives for months may use up the numbers of an area. */
function keyOf(number: number): string {
  return number < numbersEnd ? '' : String(number);
}
