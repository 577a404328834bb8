import type { PartList } from '../part/part-list.ts';
import { untracked } from '../part/part.ts';
import type { Part, PartedValue, PartTracker } from '../part/part.ts';
import { PackedBytes } from '../string/packed-bytes.ts';
import type { Workspace } from '../string/workspace.ts';

/** The content of a value that is no longer small. */
export interface PartedBody {
  readonly partList: PartList;
}

/**
 * Replaces the tracker while a value that is its own part has captured content. This is rare and
 * brief.
 */
class Captured {
  readonly tracker: PartTracker;
  readonly content: readonly unknown[];

  constructor(tracker: PartTracker, content: readonly unknown[]) {
    this.tracker = tracker;
    this.content = content;
  }
}

/** The number of fields below that `memoryBytes` counts. Old logs depend on it. */
export const compactValueFields = 4;

/**
 * A collection that is packed while it is small. It is then its own only part, because every
 * further object would take as much memory as several elements. A large collection has a body with
 * many parts.
 */
export abstract class CompactValue<Body extends PartedBody>
  extends PackedBytes
  implements PartedValue, Part
{
  /** It is this object itself while the value is packed. */
  protected body: PackedBytes | Body;
  private tracking: PartTracker | Captured = untracked;
  /** The share of `memoryBytes` that the store has already counted. */
  countedBytes = 0;
  /** A compact value is its own only part, so it has `epoch`, `index` and `captured`. */
  epoch = 0;
  /** Whether the value came from `unpackValue`; see `unpackedLimits`. */
  protected wasUnpacked = false;

  constructor(content?: string | Workspace) {
    super(content);
    // With an initializer, V8 would deoptimize all readers when the first value outgrows its bytes.
    this.body = this;
  }

  /** The elements while they are packed. */
  get packedBytes(): PackedBytes | null {
    return this.body instanceof PackedBytes ? this.body : null;
  }

  get index(): number {
    return 0;
  }

  get captured(): readonly unknown[] | null {
    return this.tracking instanceof Captured ? this.tracking.content : null;
  }

  set captured(content: readonly unknown[] | null) {
    const { tracker } = this;
    this.tracking = content === null ? tracker : new Captured(tracker, content);
  }

  get partCount(): number {
    const { body } = this;
    return body instanceof PackedBytes ? 1 : body.partList.count;
  }

  get isTracked(): boolean {
    return this.tracker !== untracked;
  }

  trackBy(tracker: PartTracker): void {
    this.tracking = tracker;
    if (!(this.body instanceof PackedBytes)) this.body.partList.trackBy(tracker);
  }

  parts(): readonly Part[] {
    const { body } = this;
    return body instanceof PackedBytes ? [this] : body.partList.all();
  }

  partAt(index: number): Part | undefined {
    const { body } = this;
    if (!(body instanceof PackedBytes)) return body.partList.at(index);
    return index === 0 ? this : undefined;
  }

  abstract contentOf(part: Part): readonly unknown[];

  /**
   * Must be called before a part's content changes in a way that no list of parts reports: the only
   * part, or metadata in part 0.
   */
  protected willChange(part: Part = this): void {
    const { tracker } = this;
    if (part.epoch !== tracker.epoch) tracker.touch(this, part);
  }

  /** Replaces the text with an empty body. The text must already be reported as changing. */
  protected outgrow(body: Body): Body {
    this.release();
    this.discard();
    body.partList.trackBy(this.tracker);
    this.body = body;
    return body;
  }

  /** Replaces a body of a single part with a text. Both have the same elements. */
  protected shrink(part: Part, text: string): void {
    // The current checkpoint may still have to write it.
    this.willChange(part);
    // The epoch is outdated: it is from the last time this value was a part.
    if (this.epoch !== this.tracker.epoch) this.epoch = 0;
    this.willChange();
    this.detach(text);
    this.body = this;
  }

  private get tracker(): PartTracker {
    const { tracking } = this;
    return tracking instanceof Captured ? tracking.tracker : tracking;
  }
}
