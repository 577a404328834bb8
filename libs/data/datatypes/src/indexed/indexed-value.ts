import type { Part, PartedValue } from '../part/part.ts';
import { areas } from './element-store.ts';
import type { ElementStore } from './element-store.ts';
import { NameIndex } from './name-index.ts';
import { numberBytesMax, RecordReader, RecordWriter } from './record-bytes.ts';

/** The memory of a value without its pieces, with what its store needs for it. */
const residentBytes = 1500;

/** A step of `fill` copies this many members. */
export const membersPerStep = 128;

/**
 * A hash, set or sorted set that lives in the records of a store, so it may be larger than memory.
 * Every method gives the same result as that of the class in memory, and so does every later one
 * after a conversion in either direction.
 *
 * It writes its own records, so it has no parts for a tracker to follow.
 */
export abstract class IndexedValue implements PartedValue {
  readonly store: ElementStore;
  readonly partCount = 0;
  readonly isTracked = true;
  countedBytes = 0;
  protected readonly names: NameIndex;

  constructor(store: ElementStore) {
    this.store = store;
    this.names = new NameIndex(store);
  }

  abstract readonly usageBytes: number;
  /** The length of all its texts, with at most two more bytes for each. It reads no disk. */
  abstract readonly textLength: number;

  /** About the memory that it would take as a whole. */
  get memoryBytes(): number {
    return this.usageBytes;
  }

  /** The memory on this node is this figure less `pagedBytes`. */
  get heapBytes(): number {
    return this.memoryBytes;
  }

  /** The share of `memoryBytes` that it does not take itself. It may be negative. */
  get pagedBytes(): number {
    return this.memoryBytes - residentBytes;
  }

  /** Takes up the value that the store has. */
  open(): this {
    const record = this.store.get(areas.header, 0, '');
    if (record === null) throw this.store.missing('its header');
    const reader = new RecordReader(record);
    this.restore(() => reader.number());
    return this;
  }

  /** After this, and after the store has written its pieces, the records hold the value. */
  writeHeader(): void {
    const { figures } = this;
    const writer = new RecordWriter(figures.length * numberBytesMax);
    for (const figure of figures) writer.number(figure);
    this.store.put(areas.header, 0, '', writer);
  }

  trackBy(): void {
    // Nothing needs tracking.
  }

  parts(): readonly Part[] {
    return [];
  }

  partAt(): undefined {
    return undefined;
  }

  contentOf(): readonly unknown[] {
    return [];
  }

  /** The content of the header. */
  protected abstract readonly figures: readonly number[];

  /** Takes the {@link figures} back, in their order. */
  protected abstract restore(next: () => number): void;
}
