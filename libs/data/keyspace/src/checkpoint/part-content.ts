import { copyBytes, viewOf } from '../arena/bytes.ts';
import type { Latin1Buffer } from '../arena/bytes.ts';
import type { Entries } from '../entries/entries.ts';
import {
  entryEnd,
  entryHeaderBytes,
  isInline,
  keyStart,
  kindAt,
  longKey,
} from '../entries/entry.ts';
import type { SlotPart } from '../table/slot-part.ts';
import type { Value } from '../value.ts';

/**
 * The first byte of each item in the page of a slot part. An entry that is whole in the arena is
 * copied, and its kind is its tag: 0, 1 or 6.
 */

/** The item is the deadline of the next entry. */
export const deadlineTag = 2;
/** That tag and a double. */
export const deadlineItemBytes = 9;
/** Tags of other entries: key, then value. Collections use the tags of their codecs. */
export const separateTextTag = 3;
export const separateNumberTag = 4;
export const largeStringTag = 5;

/** Added to a collection's tag when it has its own pages. */
export const largeFlag = 0x40;
export const tagMask = 0x3f;

/** Nearly every part of a slot fits into this size. */
const bytesMin = 128 * 1024;

/** An entry whose key or value is on the heap. */
export interface SeparateEntry {
  /** It belongs before the bytes from this offset on. */
  readonly at: number;
  readonly key: string;
  readonly value: Value;
}

/** A copy of a slot part as the items of its page. One object serves all parts of a cut in turn. */
export class PartContent {
  /** Deadlines, and the entries that are whole in the arena. */
  bytes = Buffer.alloc(0) as Latin1Buffer;
  length = 0;
  separate: SeparateEntry[] = [];
  #view = viewOf(this.bytes);

  get isEmpty(): boolean {
    return this.length === 0 && this.separate.length === 0;
  }

  /** Replaces the content with that of a part at the cut. */
  copy(part: SlotPart, isRanked: boolean): void {
    this.length = 0;
    this.separate = [];
    part.forEachAtCut(isRanked, this.#add);
  }

  readonly #add = (entries: Entries, slab: number, at: number): void => {
    const source = entries.bytes[slab] as Latin1Buffer;
    const from = keyStart(source, at);
    const length = entryEnd(source, at) - from;
    this.#reserve(deadlineItemBytes + entryHeaderBytes + length);
    const view = this.#view;
    const deadlineMs = entries.deadlineAt(slab, at);
    if (deadlineMs !== Infinity) {
      view.setUint8(this.length, deadlineTag);
      view.setFloat64(this.length + 1, deadlineMs, true);
      this.length += deadlineItemBytes;
    }
    const kind = kindAt(source, at);
    if (!isInline(kind) || source[at + 1] === longKey) {
      const key = entries.keyAt(slab, at);
      this.separate.push({ at: this.length, key, value: entries.valueAt(slab, at) });
      return;
    }
    const sourceView = entries.views[slab] as DataView;
    view.setInt32(this.length, sourceView.getInt32(at, true), true);
    view.setUint8(this.length, kind);
    copyBytes(sourceView, from, view, this.length + entryHeaderBytes, length);
    this.length += entryHeaderBytes + length;
  };

  #reserve(length: number): void {
    const needed = this.length + length;
    if (needed <= this.bytes.length) return;
    const grown = Buffer.allocUnsafeSlow(Math.max(bytesMin, 2 * needed)) as Latin1Buffer;
    this.bytes.copy(grown, 0, 0, this.length);
    this.bytes = grown;
    this.#view = viewOf(grown);
  }
}
