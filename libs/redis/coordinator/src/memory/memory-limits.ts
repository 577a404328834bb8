import { revision } from '@kiwi/keyspace';
import type { EvictionPolicy } from '@kiwi/keyspace';
import type { KeyspaceView } from '@kiwi/state-machine';

/** Settings that CONFIG SET may change at any time. The names are Redis's. */
export interface MemorySettings {
  /** With 0, only the node's capacity is a limit. */
  readonly maxmemoryBytes: number;
  readonly maxmemoryPolicy: EvictionPolicy;
  readonly maxmemorySamples: number;
  readonly lfuLogFactor: number;
  readonly lfuDecayTimeMinutes: number;
}

/** How much a node can hold, regardless of `maxmemory`. */
export interface MemoryCapacity {
  /**
   * The limit for data on the JavaScript heap. V8 terminates a process whose heap reaches its
   * limit.
   */
  readonly heapBytes: number;
  /** The limit for everything that the node keeps in memory. */
  readonly totalBytes: number;
}

export const noSettings: MemorySettings = {
  maxmemoryBytes: 0,
  maxmemoryPolicy: 'noeviction',
  maxmemorySamples: 5,
  lfuLogFactor: 10,
  lfuDecayTimeMinutes: 1,
};

export const unlimitedCapacity: MemoryCapacity = { heapBytes: Infinity, totalBytes: Infinity };

/**
 * Memory of an empty Redis. It counts towards `maxmemory`, so that a lower limit rejects writes
 * here too.
 */
export const emptyBytes = 1024 * 1024;

/**
 * The capacity leaves memory for garbage, checkpoints and commands in flight. Commands may use this
 * share of the capacity beyond it, and so many bytes.
 */
const workingShare = 1 / 8;
const workingBytesMin = 8 * 1024 * 1024;

/** The exceeded limit: the setting, the heap, or the machine's memory. */
export type MemoryLimit = 'maxmemory' | 'heap' | 'memory';

/** Compares the memory in use with the limits of this node. */
export class MemoryLimits {
  settings = noSettings;
  capacity = unlimitedCapacity;
  /** The last measurement of the memory used outside the keyspace. */
  otherBytes = 0;
  /** The part of it that clients have put on the heap: scripts, subscriptions and so on. */
  otherHeapBytes = 0;
  /** A lower capacity of the heap while the real one is high; see `RealHeap`. */
  realHeapCapacity = Infinity;
  /** The limit that the last call of `excess` found exceeded, or null. */
  exceeded: MemoryLimit | null = null;
  readonly #keyspace: KeyspaceView;

  constructor(keyspace: KeyspaceView) {
    this.#keyspace = keyspace;
  }

  /** All memory in use. */
  get usedBytes(): number {
    return this.#keyspace.memoryBytes + this.otherBytes;
  }

  /**
   * What `maxmemory` limits: only memory that eviction or trimming can free. Otherwise a low limit
   * would delete every key in vain.
   */
  get countedBytes(): number {
    return emptyBytes + this.#keyspace.contentBytes;
  }

  /** The memory that trimming all feeds would free. */
  get feedBytes(): number {
    const { feeds, revision: rules } = this.#keyspace;
    if (feeds.list.length === 0 || rules < revision.fifth) return 0;
    // What exceeds twice the size of the records belongs to groups, and stays.
    return Math.min(feeds.contentBytes, 2 * feeds.bytes);
  }

  /** The capacity that remains for the keyspace. */
  get keyspaceCapacity(): MemoryCapacity {
    const heapBytes = this.#heapCapacity - this.otherHeapBytes;
    return { heapBytes, totalBytes: this.capacity.totalBytes - this.otherBytes };
  }

  /** What the keyspace and a running command may take together. */
  get ceiling(): MemoryCapacity {
    return this.#ceilingBeside(this.otherBytes);
  }

  workingRoom(otherBytes: number): MemoryCapacity {
    const { heapBytes, totalBytes } = this.#ceilingBeside(otherBytes);
    return {
      heapBytes: Math.max(workingBytesMin, heapBytes - this.#keyspace.heapBytes),
      totalBytes: Math.max(workingBytesMin, totalBytes - this.#keyspace.memoryBytes),
    };
  }

  get allowedBytes(): number {
    const { maxmemoryBytes, maxmemoryPolicy } = this.settings;
    if (maxmemoryBytes === 0 || maxmemoryPolicy !== 'noeviction') return Infinity;
    return maxmemoryBytes - this.countedBytes + this.feedBytes;
  }

  #ceilingBeside(otherBytes: number): MemoryCapacity {
    const heapBytes = Math.min(this.capacity.heapBytes * (1 + workingShare), this.realHeapCapacity);
    const totalBytes = this.capacity.totalBytes * (1 + workingShare);
    return {
      heapBytes: Math.max(0, heapBytes - this.otherHeapBytes) + workingBytesMin,
      totalBytes: Math.max(0, totalBytes - otherBytes) + workingBytesMin,
    };
  }

  get #heapCapacity(): number {
    return Math.min(this.capacity.heapBytes, this.realHeapCapacity);
  }

  /** The memory that a new value may take. Other keys count only if none is ever evicted. */
  get room(): number {
    const { maxmemoryBytes, maxmemoryPolicy } = this.settings;
    const { heapBytes, totalBytes } = this.keyspaceCapacity;
    const bySetting = maxmemoryBytes > 0 ? maxmemoryBytes - emptyBytes : Infinity;
    if (maxmemoryPolicy !== 'noeviction') return Math.min(bySetting, heapBytes, totalBytes);
    const keyspace = this.#keyspace;
    const belowSetting = this.allowedBytes;
    // Other keys leave memory for it, if they are on disk.
    if (keyspace.disk !== null) {
      return Math.min(belowSetting, heapBytes, totalBytes);
    }
    const { spare } = this;
    return Math.min(belowSetting, spare.heapBytes, spare.totalBytes);
  }

  /** What further keys may take below each limit, if no key is evicted and none is on disk. */
  get spare(): MemoryCapacity & { readonly allowedBytes: number } {
    const { heapBytes, totalBytes } = this.keyspaceCapacity;
    const { feedBytes } = this;
    return {
      heapBytes: heapBytes - this.#keyspace.heapBytes + feedBytes,
      totalBytes: totalBytes - this.#keyspace.memoryBytes + feedBytes,
      allowedBytes: (this.settings.maxmemoryBytes || Infinity) - this.countedBytes + feedBytes,
    };
  }

  /** Whether deleting keys can help against the exceeded limit. Keys on disk take no memory. */
  get isFreeable(): boolean {
    if (this.exceeded === 'maxmemory') return this.settings.maxmemoryBytes >= emptyBytes;
    return this.exceeded === null || this.#keyspace.disk === null;
  }

  /** The number of bytes above the limits; 0 when none is exceeded. */
  excess(isSettingIncluded: boolean): number {
    const { maxmemoryBytes } = this.settings;
    // Evicting keys for the heap also helps against the other limits, but not the other way round.
    const heapExcess = this.#keyspace.heapBytes + this.otherHeapBytes - this.#heapCapacity;
    if (heapExcess > 0) return this.#exceed('heap', heapExcess);
    const totalExcess = this.usedBytes - this.capacity.totalBytes;
    if (totalExcess > 0) return this.#exceed('memory', totalExcess);
    if (isSettingIncluded && maxmemoryBytes > 0) {
      const excess = this.countedBytes - maxmemoryBytes;
      if (excess > 0) return this.#exceed('maxmemory', excess);
    }
    this.exceeded = null;
    return 0;
  }

  #exceed(limit: MemoryLimit, bytes: number): number {
    this.exceeded = limit;
    return bytes;
  }
}
