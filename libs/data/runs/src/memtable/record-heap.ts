import type { ScratchFile } from '@kiwi/kernel';
import {
  allocate,
  compareBytes,
  copyBytes,
  noBytes,
  readInt32,
  writeInt32,
} from '../records/bytes.ts';
import type { Latin1Buffer } from '../records/bytes.ts';
import type { Position, RecordView } from '../records/record-view.ts';
import { Overflow } from './overflow.ts';
import { headBytes, keyLengthAt, lengthAt, roomAt } from './record-head.ts';

const chunkBytes = 512 * 1024;
const firstChunkBytes = 512;
/** A larger record gets a chunk of its own. */
const sharedBytesMax = chunkBytes / 8;

/** The length of a deleted record's value. */
export const tombstone = -1;

/**
 * Counts the memory of a store's memtables, and keeps their chunks for the next ones. The garbage
 * collector would free them only after as many new ones have been allocated.
 */
export class MemtableMemory {
  /** Chunks are kept while they and the memtables together take less than this. */
  keptBytes = 8 * chunkBytes;
  /** The memory of the chunks taken since the last cut. Beyond the limit they overflow. */
  newBytes = 0;
  newBytesMax = Infinity;
  openScratch: (() => ScratchFile) | null = null;
  readonly overflows = new Set<Overflow>();
  readonly #counters: { dirtyBytes: number };
  readonly #spare: Latin1Buffer[] = [];

  constructor(counters: { dirtyBytes: number }) {
    this.#counters = counters;
  }

  count(bytes: number): void {
    this.#counters.dirtyBytes += bytes;
  }

  take(bytes: number): Latin1Buffer {
    this.count(bytes);
    this.newBytes += bytes;
    return (bytes === chunkBytes ? this.#spare.pop() : undefined) ?? allocate(bytes);
  }

  give(chunk: Latin1Buffer): void {
    this.count(-chunk.length);
    const bytes = this.#counters.dirtyBytes + (this.#spare.length + 1) * chunkBytes;
    if (chunk.length === chunkBytes && bytes <= this.keptBytes) this.#spare.push(chunk);
  }
}

/** The keys and values of a memtable. An address names a chunk and an offset in it. */
export class RecordHeap {
  readonly #memory: MemtableMemory;
  /** A chunk is null if it has moved to the overflow. */
  #chunks: (Latin1Buffer | null)[] = [];
  #overflow: Overflow | null = null;
  #overflowBytes = 0;
  /** The last chunk that has a single record. */
  #alone = -1;
  /** The chunk that is being filled. */
  #open = -1;
  #openBytes = 0;
  #usedBytes = 0;

  constructor(memory: MemtableMemory) {
    this.#memory = memory;
  }

  /** Stores a key with room for a value, and returns its address. */
  add(key: Position, length: number, capacity = Math.max(length, 0)): number {
    const { keyLength } = key;
    const address = this.#reserve(headBytes + keyLength + capacity);
    const chunk = this.#chunks[chunkOf(address)] as Latin1Buffer;
    const at = offsetOf(address);
    writeInt32(chunk, at + keyLengthAt, keyLength);
    writeInt32(chunk, at + lengthAt, length);
    writeInt32(chunk, at + roomAt, capacity);
    copyBytes(key.bytes, key.keyFrom, key.from, chunk, at + headBytes);
    return address;
  }

  /** Gives a record a value of another length, and returns its address from now on. */
  resize(address: number, key: Position, length: number): number {
    const chunk = this.#chunks[chunkOf(address)] as Latin1Buffer | null;
    if (chunk === null) return this.add(key, length);
    const at = offsetOf(address);
    const capacity = readInt32(chunk, at + roomAt);
    const isAlone = headBytes + key.keyLength + capacity > sharedBytesMax;
    if (length <= capacity && !(isAlone && capacity > 2 * length + sharedBytesMax / 2)) {
      writeInt32(chunk, at + lengthAt, length);
      return address;
    }
    if (isAlone) {
      this.#memory.give(chunk);
      this.#memory.newBytes -= chunk.length;
      this.#chunks[chunkOf(address)] = noBytes;
    }
    // A value that has grown tends to grow again, and each move leaves its old room unused.
    const spare = length > capacity && capacity > 0 ? Math.min(length >> 2, sharedBytesMax) : 0;
    return this.add(key, length, Math.max(length, 0) + spare);
  }

  /** Points a view at a record. The index knows its place. */
  show(address: number, view: RecordView): void {
    const held = this.#chunks[chunkOf(address)] as Latin1Buffer | null;
    const chunk = held ?? this.#read(address);
    const at = held === null ? 0 : offsetOf(address);
    const length = readInt32(chunk, at + lengthAt);
    view.bytes = chunk;
    view.keyFrom = at + headBytes;
    view.from = view.keyFrom + readInt32(chunk, at + keyLengthAt);
    view.to = view.from + Math.max(length, 0);
    view.isTombstone = length === tombstone;
  }

  /** Brings the start of a record into the processor's cache. The result has no meaning. */
  warm(address: number): number {
    const chunk = this.#chunks[chunkOf(address)] as Latin1Buffer | null;
    return chunk === null ? 0 : (chunk[offsetOf(address)] as number);
  }

  compareKey(address: number, other: Position): number {
    const held = this.#chunks[chunkOf(address)] as Latin1Buffer | null;
    const chunk = held ?? this.#read(address);
    const at = held === null ? 0 : offsetOf(address);
    const from = at + headBytes;
    return compareBytes(
      chunk,
      from,
      from + readInt32(chunk, at + keyLengthAt),
      other.bytes,
      other.keyFrom,
      other.from,
    );
  }

  release(): void {
    for (const chunk of this.#chunks) if (chunk !== null) this.#memory.give(chunk);
    this.#memory.count(-this.#overflowBytes);
    this.#chunks = [];
    this.#openBytes = this.#usedBytes = this.#overflowBytes = 0;
    this.#open = this.#alone = -1;
    if (this.#overflow === null) return;
    this.#overflow.close();
    this.#memory.overflows.delete(this.#overflow);
    this.#overflow = null;
  }

  #reserve(bytes: number): number {
    if (bytes > sharedBytesMax) {
      this.#close(this.#alone);
      this.#alone = this.#chunks.push(this.#memory.take(bytes)) - 1;
      return this.#alone * chunkBytes;
    }
    if (this.#usedBytes + bytes > this.#openBytes) {
      this.#close(this.#open, this.#usedBytes);
      this.#openBytes = Math.min(Math.max(firstChunkBytes, 2 * this.#openBytes, bytes), chunkBytes);
      this.#open = this.#chunks.push(this.#memory.take(this.#openBytes)) - 1;
      this.#usedBytes = 0;
    }
    this.#usedBytes += bytes;
    return this.#open * chunkBytes + this.#usedBytes - bytes;
  }

  /** A chunk is complete. It leaves memory if the chunks since the last cut take too much. */
  #close(number: number, usedBytes?: number): void {
    const memory = this.#memory;
    const { openScratch } = memory;
    if (memory.newBytes <= memory.newBytesMax || openScratch === null) return;
    const chunk = this.#chunks[number] ?? noBytes;
    if (chunk === noBytes) return;
    memory.overflows.add((this.#overflow ??= new Overflow(openScratch)));
    if (!this.#overflow.add(number, chunk.subarray(0, usedBytes) as Latin1Buffer)) return;
    // A cursor may still show one of its records, so the chunk is not used again.
    this.#chunks[number] = null;
    this.#overflowBytes += chunk.length;
    memory.newBytes -= chunk.length;
  }

  #read(address: number): Latin1Buffer {
    return (this.#overflow as Overflow).read(chunkOf(address), offsetOf(address));
  }
}

function chunkOf(address: number): number {
  return (address / chunkBytes) | 0;
}

function offsetOf(address: number): number {
  return address & (chunkBytes - 1);
}
