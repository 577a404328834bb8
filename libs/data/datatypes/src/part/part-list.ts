import type { Pager } from './pager.ts';
import { untracked } from './part.ts';
import type { Part, PartOwner, PartTracker } from './part.ts';

/** Parts to check per step. */
const partsPerStep = 256;

/** A part whose number is managed by its list. */
export interface NumberedPart extends Part {
  index: number;
}

/**
 * Numbers the parts of a value from 0 without a gap and reports their changes. When a part is
 * removed, the last one takes its number. A part's content may refer to another part by number.
 * `namedBy` finds that part, because it changes when the number does.
 */
export class PartList {
  /** Memory of the parts' contents in bytes. Whoever changes them updates it. */
  contentBytes = 0;
  /** What `heapBytes` counts beyond that. */
  furtherBytes = 0;
  /** Null while all parts are in memory. */
  pager: Pager | null = null;
  private readonly owner: PartOwner;
  private readonly namedBy: (part: NumberedPart) => Part | null;
  private list: NumberedPart[] = [];
  private tracker: PartTracker = untracked;

  constructor(owner: PartOwner, namedBy: (part: NumberedPart) => Part | null) {
    this.owner = owner;
    this.namedBy = namedBy;
  }

  get count(): number {
    return this.list.length;
  }

  get isTracked(): boolean {
    return this.tracker !== untracked;
  }

  trackBy(tracker: PartTracker): void {
    this.tracker = this.pager ?? tracker;
  }

  pageBy(pager: Pager): void {
    this.tracker = this.pager = pager;
  }

  /** A new array with the current parts by number. */
  all(): readonly NumberedPart[] {
    return this.list.slice();
  }

  at(index: number): NumberedPart | undefined {
    return this.list[index];
  }

  /** Must be called before each change of a part's content. */
  willChange(part: Part): void {
    if (part.epoch !== this.tracker.epoch) this.tracker.touch(this.owner, part);
  }

  /** Gives a new part the next number. */
  add(part: NumberedPart): void {
    part.index = this.list.length;
    // An array literal has no spare capacity, and most values have a single part.
    const [first] = this.list;
    if (first === undefined) this.list = [part];
    else {
      // A single part is stored with its key. From now on it needs a place of its own.
      if (part.index === 1) this.willChange(first);
      this.list.push(part);
    }
    this.pager?.added(part);
    this.willChange(part);
  }

  /** Removes a part. Must be called while its content is still unchanged. */
  remove(part: NumberedPart): void {
    this.willChange(part);
    const last = this.list[this.list.length - 1] as NumberedPart;
    if (last !== part) {
      this.willChange(last);
      const naming = this.namedBy(last);
      if (naming !== null) this.willChange(naming);
    }
    this.pager?.removed(part);
    this.list.pop();
    if (last === part) return;
    last.index = part.index;
    this.list[part.index] = last;
  }

  /**
   * Restores stored parts with their numbers, in steps. Throws a RangeError unless they are
   * numbered from 0 without a gap.
   */
  *restore(parts: readonly NumberedPart[]): Generator<undefined, void, undefined> {
    if (parts.length === 0) throw new RangeError('a part is missing');
    for (const [i, part] of parts.entries()) {
      if (i % partsPerStep === partsPerStep - 1) yield;
      if (part?.index !== i) throw new RangeError('a part is missing');
    }
    this.list = parts.slice();
  }
}
