import { HeapValues } from '../arena/heap-values.ts';
import type { Latin1Buffer } from '../arena/latin1-buffer.ts';
import type { Value } from '../value.ts';
import {
  deadlineIdAt,
  entryEnd,
  heapKind,
  keyStart,
  kindMask,
  longKey,
  readKey,
  readReference,
  readValue,
  valueStart,
  writeReference,
} from './entry.ts';

/** The entries of a slot part at one moment, adjacent and in order. */
export class PartContent {
  readonly bytes: Latin1Buffer;
  /** The heap values that entries refer to; null without references. */
  heap: HeapValues | null = null;
  /** Deadlines of the entries that have one, in order. Unix milliseconds. */
  readonly deadlines: number[] = [];
  private length = 0;

  /** @param bytes room for all entries */
  constructor(bytes: Latin1Buffer) {
    this.bytes = bytes;
  }

  /** The end of the entries added so far. */
  get end(): number {
    return this.length;
  }

  append(bytes: Latin1Buffer, from: number, to: number): void {
    bytes.copy(this.bytes, this.length, from, to);
    this.length += to - from;
  }

  /** Call it after the last entry. It resolves deadline ids, which may be reused later. */
  noteDeadlines(deadlineOf: (id: number) => number): void {
    const { bytes } = this;
    for (let at = 0; at < bytes.length; at = entryEnd(bytes, at)) {
      const id = deadlineIdAt(bytes, at);
      if (id >= 0) this.deadlines.push(deadlineOf(id));
    }
  }

  /**
   * Call it after the last entry. It copies the referenced heap values, whose numbers may be reused
   * later.
   */
  takeReferences(from: HeapValues): void {
    const { bytes } = this;
    const heap = new HeapValues();
    const take = (at: number) =>
      writeReference(bytes, at, heap.add(from.get(readReference(bytes, at))));
    for (let at = 0; at < bytes.length; at = entryEnd(bytes, at)) {
      if (bytes[at + 1] === longKey) take(keyStart(bytes, at));
      if (((bytes[at] as number) & kindMask) === heapKind) take(valueStart(bytes, at));
    }
    this.heap = heap;
  }

  /** Calls back for every entry. The deadline is Infinity if there is none. */
  forEach(visit: (key: string, value: Value, deadlineMs: number) => void): void {
    const { bytes, heap } = this;
    let next = 0;
    for (let at = 0; at < bytes.length; at = entryEnd(bytes, at)) {
      const hasDeadline = deadlineIdAt(bytes, at) >= 0;
      const deadlineMs = hasDeadline ? (this.deadlines[next++] as number) : Infinity;
      visit(readKey(bytes, at, heap), readValue(bytes, at, heap), deadlineMs);
    }
  }
}
