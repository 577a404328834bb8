import { writeText } from '@kiwi/datatypes';
import type { Part } from '@kiwi/datatypes';
import type { HeapValue } from '../arena/heap-values.ts';
import type { Latin1Buffer } from '../arena/latin1-buffer.ts';
import type { Value } from '../value.ts';
import { EntryPages } from './entry-pages.ts';
import {
  deadlineFlag,
  deadlineIdAt,
  entryEnd,
  entryHeaderBytes,
  tombstoneFlag,
  heapKind,
  inlineKeyMax,
  keyLengthOf,
  keyStart,
  kindMask,
  kindOf,
  lengthOf,
  longKey,
  numberKind,
  readKey,
  readReference,
  readValue,
  referenceBytes,
  referenceCount,
  textKind,
  valueLength,
  valueStart,
  writeReference,
} from './entry.ts';
import { keyHashOfBytes, keyHash } from './key-hash.ts';
import { PartContent } from './part-content.ts';
import type { Slot } from './slot.ts';
import { UndoLog } from './undo-log.ts';

/** The previous value was stored in the arena, not on the heap. */
export const notOnHeap = 0;
/** A previous value; undefined if there was none. */
export type PreviousValue = HeapValue | typeof notOnHeap | undefined;

/** A part is compacted when this many bytes, and a quarter of all, are unused. */
const goneBytesMax = 256;

/**
 * One part of a slot: keys and values in pages of the arena, and a hash table that finds them.
 * Small strings and numbers need no heap object. Entries are in the order of writing: a value
 * replaced by one of equal length stays in place, any other moves to the end.
 *
 * Hashes come from `keyHash` with the table's seed.
 */
export class SlotPart extends EntryPages implements Part {
  readonly slot: Slot;
  readonly index: number;
  epoch = 0;
  captured: readonly PartContent[] | null = null;
  /**
   * The tracker records here the epoch in which this part was merged into another; 0 while it
   * exists.
   */
  retired = 0;
  /** Bytes of all entries. */
  entryBytes = 0;
  /** Number of heap references in its entries. */
  private references = 0;
  private goneBytes = 0;
  /** Set while a cut still has to write the old content of this part. */
  private undo: UndoLog | null = null;

  constructor(slot: Slot, index: number) {
    super(slot.table.arena);
    this.slot = slot;
    this.index = index;
  }

  get(key: string, hash: number): Value | undefined {
    const at = this.find(key, hash);
    return at < 0 ? undefined : readValue(this.bytesAt(at), this.offsetAt(at), this.arena.heap);
  }

  has(key: string, hash: number): boolean {
    return this.find(key, hash) >= 0;
  }

  /** Inserts or replaces. */
  exchange(key: string, hash: number, value: Value): PreviousValue {
    const at = this.find(key, hash);
    if (at < 0) {
      this.add(key, hash, value, kindOf(value), -1);
      return undefined;
    }
    const bytes = this.bytesAt(at);
    const offset = this.offsetAt(at);
    const former = this.formerAt(bytes, offset);
    const kind = kindOf(value);
    if (
      kind === ((bytes[offset] as number) & kindMask) &&
      lengthOf(value, kind) === valueLength(bytes, offset)
    ) {
      const start = valueStart(bytes, offset);
      if (kind !== heapKind) this.keep(bytes, at, start, valueLength(bytes, offset));
      if (kind === textKind) writeText(bytes, start, value as string);
      else if (kind === numberKind) bytes.writeDoubleLE(value as number, start);
      else this.arena.heap.set(readReference(bytes, start), value as HeapValue);
      return former;
    }
    const deadlineId = deadlineIdAt(bytes, offset);
    this.remove(at);
    this.add(key, hash, value, kind, deadlineId);
    this.compactIfDue();
    return former;
  }

  takeOut(key: string, hash: number): PreviousValue {
    const at = this.find(key, hash);
    if (at < 0) return undefined;
    const former = this.formerAt(this.bytesAt(at), this.offsetAt(at));
    this.remove(at);
    if (this.size === 0) this.clear();
    else this.compactIfDue();
    return former;
  }

  /** Inserts a key whose heap value follows through `exchange`. */
  reserve(key: string, hash: number): void {
    this.add(key, hash, '', heapKind, -1);
  }

  /** The id of a key's deadline; -1 if it has none or does not exist. */
  deadlineId(key: string, hash: number): number {
    const at = this.find(key, hash);
    return at < 0 ? -1 : deadlineIdAt(this.bytesAt(at), this.offsetAt(at));
  }

  /** Records the deadline id of an existing key; -1 removes it. */
  setDeadlineId(key: string, hash: number, id: number): void {
    const at = this.find(key, hash);
    const bytes = this.bytesAt(at);
    const offset = this.offsetAt(at);
    const hasDeadline = deadlineIdAt(bytes, offset) >= 0;
    if (hasDeadline && id >= 0) writeReference(bytes, offset + entryHeaderBytes, id);
    if (hasDeadline === id >= 0) return;
    const value = readValue(bytes, offset, this.arena.heap);
    const kind = (bytes[offset] as number) & kindMask;
    this.remove(at);
    this.add(key, hash, value, kind, id);
    this.compactIfDue();
  }

  /** All keys in order. */
  keys(): string[] {
    const keys: string[] = [];
    this.forEachIn(this.pages, (bytes, at) => keys.push(readKey(bytes, at, this.arena.heap)));
    return keys;
  }

  /**
   * A copy that later changes do not affect.
   *
   * @param allocate returns a buffer of the given length
   * @param deadlineOf the deadline of an id
   */
  content(
    allocate: (length: number) => Latin1Buffer,
    deadlineOf: (id: number) => number,
  ): PartContent {
    const content = new PartContent(allocate(this.entryBytes));
    this.forEachRun(this.mark, (bytes, from, to) => content.append(bytes, from, to));
    if (this.references > 0) content.takeReferences(this.arena.heap);
    content.noteDeadlines(deadlineOf);
    return content;
  }

  /** Works like {@link content}, as of the start of the undo log; null without one. */
  contentAtCut(allocate: (length: number) => Latin1Buffer): PartContent | null {
    const { undo } = this;
    if (undo === null) return null;
    const content = new PartContent(allocate(undo.entryBytes));
    undo.copy(this.arena, content, (visit) => this.forEachRun(undo.end, visit));
    return content;
  }

  /**
   * Preserves the current content for `contentAtCut` until {@link endUndo}. Works only for parts
   * without deadlines and without heap values; returns false otherwise.
   *
   * @param allocate returns a buffer for a copy, if one becomes necessary
   */
  beginUndo(allocate: (length: number) => Latin1Buffer): boolean {
    if (this.references > 0) return false;
    this.undo = new UndoLog(this.entryBytes, this.mark, allocate);
    return true;
  }

  /** Whether an undo log exists. */
  get hasUndo(): boolean {
    return this.undo !== null;
  }

  endUndo(): void {
    this.undo = null;
  }

  private get seed(): number {
    return this.slot.table.hashSeed;
  }

  /** Replaces the undo log with a copy. Must be called before the part is rebuilt. */
  private copyForCut(): void {
    const copy = this.undo === null ? null : this.contentAtCut(this.undo.allocate);
    if (copy === null) return;
    this.captured = [copy];
    this.undo = null;
  }

  /** Must be called before an entry's value is overwritten. */
  private keep(bytes: Latin1Buffer, bucket: number, at: number, length: number): void {
    if (this.undo === null) return;
    if (this.undo.isLong) this.copyForCut();
    else this.undo.keep(bytes, this.slabAt(bucket), at, length);
  }

  /** Copies an entry without references from `bytes`. Returns false if the key already exists. */
  adoptNew(bytes: Latin1Buffer, at: number): boolean {
    const key = readKey(bytes, at, null);
    const hash = keyHash(key, this.seed);
    if (this.has(key, hash)) return false;
    this.adopt(bytes, at, hash);
    return true;
  }

  /** Moves the entries that `isWanted` selects from another part. */
  takeFrom(other: SlotPart, isWanted: (key: string) => boolean): void {
    other.copyForCut();
    const pages = other.takePages();
    other.clear();
    this.forEachIn(pages, (bytes, at) => {
      const key = readKey(bytes, at, this.arena.heap);
      const part = isWanted(key) ? this : other;
      part.adopt(bytes, at, keyHash(key, this.seed));
    });
    this.releasePages(pages);
  }

  /** Releases all memory. */
  clear(): void {
    this.copyForCut();
    this.releasePages(this.takePages());
    this.releaseBuckets();
    this.forgetEntries();
  }

  protected override moved(): void {
    this.slot.bucketsMoved(this);
  }

  private formerAt(bytes: Latin1Buffer, at: number): PreviousValue {
    if (((bytes[at] as number) & kindMask) !== heapKind) return notOnHeap;
    return this.arena.heap.get(readReference(bytes, valueStart(bytes, at)));
  }

  private add(key: string, hash: number, value: Value, kind: number, deadlineId: number): void {
    const room = lengthOf(value, kind);
    const idLength = deadlineId < 0 ? 0 : referenceBytes;
    const length = entryHeaderBytes + idLength + keyLengthOf(key) + room;
    const at = this.append(length);
    const bytes = this.arena.bytes[this.lastSlab] as Latin1Buffer;
    bytes[at] = deadlineId < 0 ? kind : kind | deadlineFlag;
    bytes[at + 2] = room;
    bytes[at + 3] = room >> 8;
    let start = at + entryHeaderBytes;
    if (deadlineId >= 0) {
      writeReference(bytes, start, deadlineId);
      start += referenceBytes;
    }
    if (key.length > inlineKeyMax) {
      bytes[at + 1] = longKey;
      writeReference(bytes, start, this.putOnHeap(key));
    } else {
      bytes[at + 1] = key.length;
      writeText(bytes, start, key);
    }
    start = valueStart(bytes, at);
    if (kind === textKind) writeText(bytes, start, value as string);
    else if (kind === numberKind) bytes.writeDoubleLE(value as number, start);
    else writeReference(bytes, start, this.putOnHeap(value as HeapValue));
    this.added(hash, at, length);
  }

  /** Registers the entry for which `append` last made room. */
  private added(hash: number, at: number, length: number): void {
    this.entryBytes += length;
    this.arena.entryBytes += length;
    this.addBucket(hash, this.lastSlab, at);
  }

  /** Removes the entry of a bucket. */
  private remove(bucket: number): void {
    const bytes = this.bytesAt(bucket);
    const at = this.offsetAt(bucket);
    const isOnHeap = ((bytes[at] as number) & kindMask) === heapKind;
    if (bytes[at + 1] === longKey) this.takeOffHeap(readReference(bytes, keyStart(bytes, at)));
    if (isOnHeap) this.takeOffHeap(readReference(bytes, valueStart(bytes, at)));
    const length = entryEnd(bytes, at) - at;
    this.undo?.entryRemoved(this.slabAt(bucket), at);
    if (this.undo !== null || !this.retract(this.slabAt(bucket), at, length)) {
      bytes[at] = (bytes[at] as number) | tombstoneFlag;
      this.goneBytes += length;
    }
    this.entryBytes -= length;
    this.arena.entryBytes -= length;
    this.removeBucket(bucket);
  }

  private forgetEntries(): void {
    this.arena.entryBytes -= this.entryBytes;
    this.entryBytes = this.goneBytes = this.references = 0;
  }

  private compactIfDue(): void {
    if (this.goneBytes < goneBytesMax || this.goneBytes * 4 < this.pageBytes) return;
    this.copyForCut();
    const pages = this.takePages();
    this.forgetEntries();
    this.clearBuckets();
    this.forEachIn(pages, (bytes, at) => this.adopt(bytes, at, this.hashAt(bytes, at)));
    this.releasePages(pages);
  }

  /** Copies an entry whose key does not exist yet. */
  private adopt(bytes: Latin1Buffer, at: number, hash: number): void {
    const length = entryEnd(bytes, at) - at;
    const to = this.append(length);
    bytes.copy(this.arena.bytes[this.lastSlab] as Latin1Buffer, to, at, at + length);
    this.references += referenceCount(bytes, at);
    this.added(hash, to, length);
  }

  private hashAt(bytes: Latin1Buffer, at: number): number {
    const from = keyStart(bytes, at);
    const length = bytes[at + 1] as number;
    if (length === longKey) return keyHash(readKey(bytes, at, this.arena.heap), this.seed);
    return keyHashOfBytes(bytes, from, from + length, this.seed);
  }

  private putOnHeap(value: HeapValue): number {
    this.references++;
    return this.arena.heap.add(value);
  }

  private takeOffHeap(reference: number): void {
    this.references--;
    this.arena.heap.remove(reference);
  }
}
