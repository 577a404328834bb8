import { packValue, writeText } from '@kiwi/datatypes';
import { copyBytes } from '../arena/bytes.ts';
import type { Latin1Buffer } from '../arena/bytes.ts';
import type { HeapValue } from '../arena/heap-values.ts';
import type { Collection, Value } from '../value.ts';
import { highWord, lowWord, offsetMask, slabOf } from './bucket.ts';
import type { Entries } from './entries.ts';
import {
  anyDeadlineFlag,
  deadlineOffset,
  entryHeaderBytes,
  hasFlag,
  isOnHeap,
  kindAt,
  kindMask,
  numberKind,
  packedKind,
  readReference,
  textKind,
  valueLength,
  valueStart,
  writeReference,
} from './entry.ts';

/** The gap that a value gets to grow into. It is far below the share that starts a busy sweep. */
const spareShare = 1 / 16;

/**
 * Points at the entry that was found or added last, reads it and changes it. It is valid until
 * another key is found, added or removed. The caller tells checkpoints of a change beforehand.
 */
export class EntryCursor {
  slab = 0;
  at = 0;
  /** The bucket that leads to the entry, as the index of its first word. */
  bucket = 0;
  private words: Int32Array = new Int32Array(0);
  private readonly entries: Entries;

  constructor(entries: Entries) {
    this.entries = entries;
  }

  /** Returns false, and stays where it is, if the bucket is -1. */
  pointAt(words: Int32Array, bucket: number): boolean {
    if (bucket < 0) return false;
    const low = words[bucket + 1] as number;
    this.words = words;
    this.bucket = bucket;
    this.slab = slabOf(words[bucket] as number, low);
    this.at = low & offsetMask;
    return true;
  }

  /** The memory that contains the entry. */
  get bytes(): Latin1Buffer {
    return this.entries.bytes[this.slab] as Latin1Buffer;
  }

  get view(): DataView {
    return this.entries.views[this.slab] as DataView;
  }

  get kind(): number {
    return kindAt(this.bytes, this.at);
  }

  /** The offset of the value in {@link bytes}. */
  get valueStart(): number {
    return valueStart(this.bytes, this.at);
  }

  /** The bytes of the value in the entry. */
  get capacity(): number {
    return valueLength(this.bytes, this.at);
  }

  /** The value if it is on the heap, else null. */
  get heapValue(): HeapValue | null {
    if (!isOnHeap(this.kind)) return null;
    return this.entries.heap.get(readReference(this.bytes, this.valueStart));
  }

  /** The deadline of the key in Unix milliseconds; Infinity if it has none. */
  get deadlineMs(): number {
    return this.entries.deadlineAt(this.slab, this.at);
  }

  /** The earliest deadline of the key or a field; Infinity if there is none. */
  get firstDeadlineMs(): number {
    return this.has(anyDeadlineFlag)
      ? this.entries.expiries.firstDeadlineOf(this.slab, this.at)
      : Infinity;
  }

  has(flag: number): boolean {
    return hasFlag(this.bytes, this.at, flag);
  }

  setFlag(flag: number, isSet: boolean): void {
    const { bytes, at } = this;
    bytes[at] = isSet ? (bytes[at] as number) | flag : (bytes[at] as number) & ~flag;
  }

  /** Changes the kind without touching the value. */
  setKind(kind: number): void {
    const { bytes, at } = this;
    bytes[at] = ((bytes[at] as number) & ~kindMask) | kind;
  }

  /**
   * Replaces a text or a number with one of the same kind and length, if the entry has no first
   * deadline. Returns false if it did nothing. This is the most common write.
   */
  overwrite(kind: number, capacity: number, value: Value): boolean {
    const { bytes, at } = this;
    if (((bytes[at] as number) & (kindMask | anyDeadlineFlag)) !== kind) return false;
    if (capacity !== valueLength(bytes, at) || isOnHeap(kind)) return false;
    if (kind === textKind) writeText(bytes, valueStart(bytes, at), value as string);
    else this.view.setFloat64(valueStart(bytes, at), value as number, true);
    return true;
  }

  /** Replaces the value. With `packedKind`, the value is a collection that packs into `room`. */
  write(kind: number, capacity: number, value: Value): void {
    const start = this.prepare(kind, capacity);
    const { bytes } = this;
    if (kind === textKind) writeText(bytes, start, value as string);
    else if (kind === numberKind) bytes.writeDoubleLE(value as number, start);
    else if (kind === packedKind) packValue(value as Collection, bytes, start);
    else writeReference(bytes, start, this.entries.heap.add(value as HeapValue));
  }

  /** Replaces the value with stored bytes. */
  copy(kind: number, source: DataView, from: number, length: number): void {
    const start = this.prepare(kind, length);
    copyBytes(source, from, this.view, start, length);
  }

  /** Sets both times. The first deadline is not after the deadline, and Infinity means none. */
  setDeadlines(deadlineMs: number, firstDeadlineMs: number): void {
    const { expiries } = this.entries;
    const hadAnyDeadline = this.has(anyDeadlineFlag);
    const hasAnyDeadline = firstDeadlineMs !== Infinity;
    if (hadAnyDeadline !== hasAnyDeadline) {
      if (hadAnyDeadline) expiries.remove(this.slab, this.at);
      this.move((this.bytes[this.at] as number) ^ anyDeadlineFlag, this.capacity, this.capacity);
    }
    if (!hasAnyDeadline) return;
    if (!hadAnyDeadline) return this.startDeadline(deadlineMs, firstDeadlineMs);
    if (deadlineMs === this.deadlineMs && firstDeadlineMs === this.firstDeadlineMs) return;
    this.writeDeadline(deadlineMs);
    expiries.change(this.slab, this.at, firstDeadlineMs);
  }

  /** Sets both times of an entry that has just got room for them. */
  startDeadline(deadlineMs: number, firstDeadlineMs: number): void {
    this.writeDeadline(deadlineMs);
    this.entries.expiries.add(this.slab, this.at, firstDeadlineMs);
  }

  /** Moves the entry to the newest slab. */
  relocate(): void {
    this.move(this.bytes[this.at] as number, this.capacity, this.capacity);
  }

  /** Works like {@link relocate}, and leaves a gap for `Entries.resizeInPlace` behind the entry. */
  relocateWithGap(capacity = this.capacity): void {
    const share = Math.floor(capacity * spareShare);
    const spare = share < entryHeaderBytes ? 0 : share;
    this.move(this.bytes[this.at] as number, capacity + spare, Math.min(capacity, this.capacity));
    this.entries.resizeInPlace(this.slab, this.at, capacity);
  }

  /** Drops the value and makes room for another one. Returns its offset. */
  private prepare(kind: number, capacity: number): number {
    this.entries.watcherOf(this.slab, this.at)?.willLoseValue();
    let { bytes } = this;
    const flags = bytes[this.at] as number;
    if (isOnHeap(flags & kindMask)) this.entries.heap.remove(readReference(bytes, this.valueStart));
    if (capacity !== valueLength(bytes, this.at)) {
      this.move(flags, capacity, 0);
      bytes = this.bytes;
    }
    bytes[this.at] = (flags & ~kindMask) | kind;
    return valueStart(bytes, this.at);
  }

  private writeDeadline(deadlineMs: number): void {
    this.view.setFloat64(this.at + deadlineOffset, deadlineMs, true);
  }

  private move(flags: number, capacity: number, keptBytes: number): void {
    const { entries, words, bucket } = this;
    this.at = entries.move(this.slab, this.at, flags, capacity, keptBytes);
    this.slab = entries.head.number;
    words[bucket] = highWord(words[bucket] as number, this.slab);
    words[bucket + 1] = lowWord(this.slab, this.at);
  }
}
