import type { Pager } from '../part/pager.ts';
import { Leaf } from './leaf.ts';

/**
 * A leaf whose content a pager can drop and bring back. Its outline, which is what the tree needs,
 * stays. Each method calls {@link load} or {@link loadForChange} before it touches the content, and
 * touches no other leaf's content afterwards.
 */
export abstract class PagedLeaf extends Leaf {
  pager: Pager | null = null;

  /** The memory of the content while it is loaded. */
  abstract readonly contentBytes: number;
  /** Drops the content. */
  abstract unload(): void;
  /** Takes the content of a stored form. Throws a RangeError unless it has the same outline. */
  abstract fill(stored: PagedLeaf): void;

  override load(): void {
    if (this.pager !== null) this.pager.use(this, false);
  }

  protected loadForChange(): void {
    if (this.pager !== null) this.pager.use(this, true);
  }
}
