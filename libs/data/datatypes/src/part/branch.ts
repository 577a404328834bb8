import type { Leaf } from './leaf.ts';

/** The largest number of children of a branch. */
export const childrenMax = 32;

export type Node = Branch | Leaf;

/**
 * An inner node of a `CountedTree`: its children and the number of elements in each. Branches are
 * not stored.
 */
export class Branch {
  parent: Branch | null = null;
  children: Node[] = [];
  sizes: number[] = [];
  /**
   * Searches by number use these ascending lower bounds, one for each child. Null means that the
   * bounds must be read from the leaves.
   */
  lowerBounds: number[] | null = null;

  get size(): number {
    let size = 0;
    for (const part of this.sizes) size += part;
    return size;
  }

  positionOf(child: Node): number {
    return this.children.indexOf(child);
  }

  insert(position: number, child: Node): void {
    child.parent = this;
    this.lowerBounds = null;
    this.children.splice(position, 0, child);
    this.sizes.splice(position, 0, child.size);
  }

  removeAt(position: number): void {
    this.lowerBounds = null;
    this.children.splice(position, 1);
    this.sizes.splice(position, 1);
  }

  /** Moves the children from `position` on to the end of `target`. */
  moveFrom(position: number, target: Branch): void {
    this.lowerBounds = target.lowerBounds = null;
    for (const child of this.children.splice(position)) {
      child.parent = target;
      target.children.push(child);
    }
    target.sizes.push(...this.sizes.splice(position));
  }
}

/** The first leaf below a node, or the leaf itself. */
export function firstLeafOf(node: Node): Leaf {
  let first = node;
  while (first instanceof Branch) first = first.children[0] as Node;
  return first;
}

/** The memory that a tree takes for its second leaf: a root, and arrays with spare room. */
export const rootBytes = 800;
