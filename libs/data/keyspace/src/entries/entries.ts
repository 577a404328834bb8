import { writeText } from '@kiwi/datatypes';
import { Arena } from '../arena/arena.ts';
import { copyBytes } from '../arena/bytes.ts';
import type { Latin1Buffer } from '../arena/bytes.ts';
import { HeapValues } from '../arena/heap-values.ts';
import type { Value } from '../value.ts';
import { offsetMask, slabOf } from './bucket.ts';
import {
  firstDeadlineBytes,
  anyDeadlineFlag,
  deadlineOffset,
  entryEnd,
  entryHeaderBytes,
  hasFlag,
  inlineKeyMax,
  isOnHeap,
  keyCapacity,
  keyCapacityFor,
  keyStart,
  kindAt,
  longKey,
  prefixBytes,
  rankBytes,
  rankFlag,
  readInline,
  readKey,
  readReference,
  tombstoneFlag,
  valueLength,
  valueStart,
  writeReference,
} from './entry.ts';
import { ExpiryIndex } from './expiry-index.ts';

const cacheLineBytes = 64;
/** The length of a gap has two bytes. */
const gapBytesMax = 0xffff;

/** Points into the value of one entry, and so must know what happens to it. */
export interface EntryWatcher {
  readonly slab: number;
  readonly at: number;
  moved(slab: number, at: number): void;
  willLoseValue(): void;
}

/** The entries of a table, each known by its slab and offset, with what they refer to. */
export class Entries extends Arena {
  /** Keys and values that must stay on the heap. */
  readonly heap = new HeapValues();
  readonly expiries: ExpiryIndex = new ExpiryIndex(this);
  watcher: EntryWatcher | null = null;

  keyAt(slab: number, at: number): string {
    return readKey(this.bytes[slab] as Latin1Buffer, at, this.heap);
  }

  /** The value of an entry of any kind but `storedKind`. */
  valueAt(slab: number, at: number): Value {
    const bytes = this.bytes[slab] as Latin1Buffer;
    const from = valueStart(bytes, at);
    const kind = kindAt(bytes, at);
    if (isOnHeap(kind)) return this.heap.get(readReference(bytes, from));
    return readInline(kind, bytes, from, from + valueLength(bytes, at));
  }

  /** The deadline of the key in Unix milliseconds; Infinity if it has none. */
  deadlineAt(slab: number, at: number): number {
    if (!hasFlag(this.bytes[slab] as Latin1Buffer, at, anyDeadlineFlag)) return Infinity;
    return (this.views[slab] as DataView).getFloat64(at + deadlineOffset, true);
  }

  /**
   * Brings the start of an entry into the processor's cache, given the words of its bucket. It does
   * not wait for the entry's length, so that the reads of many entries overlap. The result has no
   * meaning, but without a use the reads would be optimised away.
   */
  warm(high: number, low: number): number {
    const bytes = this.bytes[slabOf(high, low)] as Latin1Buffer;
    const at = low & offsetMask;
    if (at + 2 * cacheLineBytes >= bytes.length) return 0;
    const second = bytes[at + cacheLineBytes] as number;
    return (bytes[at] as number) ^ second ^ (bytes[at + 2 * cacheLineBytes] as number);
  }

  /** Writes the header and the key of a new entry. Returns its offset in the head. */
  create(key: string, flags: number, capacity: number): number {
    const prefix = prefixBytes(flags);
    const at = this.allocate(prefix + keyCapacityFor(key) + capacity);
    const bytes = this.bytes[this.head.number] as Latin1Buffer;
    const isLong = key.length > inlineKeyMax;
    writeHeader(bytes, at, flags, isLong ? longKey : key.length, capacity);
    if (isLong) writeReference(bytes, at + prefix, this.heap.add(key));
    else writeText(bytes, at + prefix, key);
    return at;
  }

  /**
   * Moves an entry to the head, where it has these flags and this room for its value. It keeps its
   * key, its rank, its first deadline if it had and has one, and `keptBytes` of its value. Returns
   * its offset.
   */
  move(slab: number, at: number, flags: number, capacity: number, keptBytes: number): number {
    const bytes = this.bytes[slab] as Latin1Buffer;
    const before = bytes[at] as number;
    const length = entryEnd(bytes, at) - at;
    const prefix = prefixBytes(flags);
    const newLength = prefix + keyCapacity(bytes, at) + capacity;
    if (flags === before && this.resize(slab, at, length, newLength)) {
      writeHeader(bytes, at, flags, bytes[at + 1] as number, capacity);
      return at;
    }
    const to = this.allocate(newLength);
    const head = this.head.number;
    const source = this.views[slab] as DataView;
    const target = this.views[head] as DataView;
    writeHeader(this.bytes[head] as Latin1Buffer, to, flags, bytes[at + 1] as number, capacity);
    const rank = (flags & rankFlag) === 0 ? 0 : rankBytes;
    const copied = rank + keyCapacity(bytes, at) + keptBytes;
    copyBytes(source, keyStart(bytes, at) - rank, target, to + prefix - rank, copied);
    if ((before & flags & anyDeadlineFlag) !== 0) {
      copyBytes(source, at + deadlineOffset, target, to + deadlineOffset, firstDeadlineBytes);
      this.expiries.moved(head, to);
    }
    this.watcherOf(slab, at)?.moved(head, to);
    this.bury(slab, at);
    return to;
  }

  /**
   * Changes the room for a value by moving the start of the gap behind it, or the end of the head.
   * Returns false if it did nothing. No sweep stands within that gap, because a sweep leaves no
   * entry behind.
   */
  resizeInPlace(slab: number, at: number, capacity: number): boolean {
    const bytes = this.bytes[slab] as Latin1Buffer;
    const end = entryEnd(bytes, at);
    const newEnd = valueStart(bytes, at) + capacity;
    let gapEnd = end;
    let slabGrowth = 0;
    // What remains of the gap needs a header.
    while (gapEnd !== newEnd && gapEnd < newEnd + entryHeaderBytes) {
      if (gapEnd === this.endOf(slab)) {
        if (!this.resize(slab, at, gapEnd - at, newEnd - at)) return false;
        slabGrowth = newEnd - gapEnd;
        gapEnd = newEnd;
      } else if (hasFlag(bytes, gapEnd, tombstoneFlag)) gapEnd = entryEnd(bytes, gapEnd);
      else return false;
    }
    if (gapEnd - newEnd > gapBytesMax) return false;
    if (gapEnd > newEnd)
      writeHeader(bytes, newEnd, tombstoneFlag, 0, gapEnd - newEnd - entryHeaderBytes);
    writeHeader(bytes, at, bytes[at] as number, bytes[at + 1] as number, capacity);
    this.grown(slab, newEnd - end - slabGrowth);
    return true;
  }

  /** Removes an entry with its first deadline and its heap values. */
  discard(slab: number, at: number): void {
    this.watcherOf(slab, at)?.willLoseValue();
    const bytes = this.bytes[slab] as Latin1Buffer;
    if (hasFlag(bytes, at, anyDeadlineFlag)) this.expiries.remove(slab, at);
    if (bytes[at + 1] === longKey) this.heap.remove(readReference(bytes, keyStart(bytes, at)));
    if (isOnHeap(kindAt(bytes, at))) this.heap.remove(readReference(bytes, valueStart(bytes, at)));
    this.bury(slab, at);
  }

  /** Copies an entry of another arena, but not into the expiry index. Returns its offset. */
  copyFrom(other: Entries, slab: number, at: number): number {
    const length = entryEnd(other.bytes[slab] as Latin1Buffer, at) - at;
    const to = this.allocate(length);
    const head = this.head.number;
    const bytes = this.bytes[head] as Latin1Buffer;
    copyBytes(other.views[slab] as DataView, at, this.views[head] as DataView, to, length);
    if (bytes[to + 1] === longKey) this.takeReference(other, bytes, keyStart(bytes, to));
    if (isOnHeap(kindAt(bytes, to))) this.takeReference(other, bytes, valueStart(bytes, to));
    return to;
  }

  watcherOf(slab: number, at: number): EntryWatcher | null {
    const { watcher } = this;
    return watcher !== null && watcher.at === at && watcher.slab === slab ? watcher : null;
  }

  private takeReference(other: Entries, bytes: Latin1Buffer, at: number): void {
    writeReference(bytes, at, this.heap.add(other.heap.get(readReference(bytes, at))));
  }

  private bury(slab: number, at: number): void {
    const bytes = this.bytes[slab] as Latin1Buffer;
    bytes[at] = (bytes[at] as number) | tombstoneFlag;
    this.release(slab, at, entryEnd(bytes, at) - at);
  }
}

function writeHeader(
  bytes: Latin1Buffer,
  at: number,
  flags: number,
  keyLength: number,
  capacity: number,
): void {
  bytes[at] = flags;
  bytes[at + 1] = keyLength;
  bytes[at + 2] = capacity;
  bytes[at + 3] = capacity >> 8;
}
