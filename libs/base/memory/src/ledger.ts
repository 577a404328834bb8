import { Account } from './account.ts';
import type { Usage } from './account.ts';
import { consumers } from './consumers.ts';
import { emptyBytes, mebibyte, noSettings, unlimitedCapacity } from './limits.ts';
import type { Data, MemoryCapacity, MemoryLimit } from './limits.ts';
import { wholeBytes } from './memory-report.ts';

/** Running commands and their replies may exceed the capacity by this share, and so many bytes. */
const workingShare = 1 / 8;
const workingBytesMin = 8 * mebibyte;

/** What uses the memory of this node, and what is free. All figures are estimates. */
export class Ledger {
  settings = noSettings;
  capacity = unlimitedCapacity;
  /** A lower capacity of the heap while the real one is high; see `RealHeap`. */
  realHeapCapacity = Infinity;
  /** The sums of the accounts. Those that give way to all the rest are left out. */
  otherBytes = 0;
  otherHeapBytes = 0;
  peakBytes = 0;
  readonly accounts = Object.fromEntries(
    Object.entries(consumers).map(([name, consumer]) => [name, new Account(consumer, this)]),
  ) as Readonly<Record<keyof typeof consumers, Account>>;
  readonly all: readonly Account[] = Object.values(this.accounts);
  readonly data: Data;
  readonly canTrimFeeds: () => boolean;
  readonly isRefusing: () => boolean;

  constructor(data: Data, canTrimFeeds = () => false, isRefusing = () => false) {
    this.data = data;
    this.canTrimFeeds = canTrimFeeds;
    this.isRefusing = isRefusing;
  }

  measure(): void {
    for (const account of this.all) account.measure();
    this.peakBytes = Math.max(this.peakBytes, this.usedBytes);
  }

  /** Free memory: a limit, raised by the share `overshoot`, less all that counts against it. */
  free(limit: MemoryLimit, overshoot = 0): number {
    const bytesMax = this.dataBytesMax(limit, overshoot);
    return bytesMax === Infinity ? bytesMax : bytesMax - this.dataBytes(limit);
  }

  /** `maxmemory` counts only data. Otherwise a low setting would evict every key in vain. */
  dataBytesMax(limit: MemoryLimit, overshoot = 0): number {
    if (limit === 'maxmemory') return (this.settings.maxmemoryBytes || Infinity) - emptyBytes;
    if (limit === 'memory') return this.capacity.totalBytes * (1 + overshoot) - this.otherBytes;
    const heapBytes = Math.min(this.capacity.heapBytes, this.realHeapCapacity);
    return heapBytes * (1 + overshoot) - this.otherHeapBytes;
  }

  dataBytes(limit: MemoryLimit): number {
    if (limit === 'maxmemory') return this.data.contentBytes;
    return limit === 'heap' ? this.data.heapBytes : this.data.memoryBytes;
  }

  /** What further keys may take without an eviction. Feeds give way to them. */
  freeForKeys(limit: MemoryLimit): number {
    return this.free(limit) + this.feedBytes;
  }

  /** The heap comes first, because evicting for it also helps against the other limits. */
  exceeded(isSettingIncluded: boolean): MemoryLimit | null {
    if (this.free('heap') < 0) return 'heap';
    if (this.free('memory') < 0) return 'memory';
    return isSettingIncluded && this.free('maxmemory') < 0 ? 'maxmemory' : null;
  }

  /** Whether the data and what a checkpoint holds of evicted ones take half the working memory. */
  get isNearCeiling(): boolean {
    const { pinnedBytes = 0 } = this.data;
    const overshoot = workingShare / 2;
    return pinnedBytes > Math.min(this.free('heap', overshoot), this.free('memory', overshoot));
  }

  /** Whether writers must wait for a checkpoint, which holds on to what has been evicted. */
  get awaitsCheckpoint(): boolean {
    return (this.data.pinnedBytes ?? 0) > workingBytesMin && this.isNearCeiling;
  }

  get evicts(): boolean {
    return this.settings.maxmemoryPolicy !== 'noeviction';
  }

  /** The memory in use without the consumers that give way. */
  get heldBytes(): number {
    return this.data.memoryBytes + this.otherBytes;
  }

  get usedBytes(): number {
    return this.heldBytes + this.droppable.bytes;
  }

  /** What the consumers that give way use. */
  get droppable(): Usage {
    const { output, cursors, published } = this.accounts;
    return {
      bytes: output.bytes + cursors.bytes + published.bytes,
      heapBytes: output.heapBytes + cursors.heapBytes,
    };
  }

  /** The memory that trimming all feeds would free. Beyond twice the records, it is of groups. */
  get feedBytes(): number {
    const { feeds } = this.data;
    return this.canTrimFeeds() ? Math.min(feeds.contentBytes, 2 * feeds.bytes) : 0;
  }

  get dataCapacity(): MemoryCapacity {
    return { heapBytes: this.dataBytesMax('heap'), totalBytes: this.dataBytesMax('memory') };
  }

  /** What the data and a running command may take together. A high heap allows no overshoot. */
  get ceiling(): MemoryCapacity {
    const realBytes = this.realHeapCapacity - this.otherHeapBytes;
    const heapBytes = Math.min(this.dataBytesMax('heap', workingShare), realBytes);
    return {
      heapBytes: Math.max(0, heapBytes) + workingBytesMin,
      totalBytes: Math.max(0, this.dataBytesMax('memory', workingShare)) + workingBytesMin,
    };
  }

  /** What the data leave below the ceiling for replies and queries. Small ones always fit. */
  get workingCapacity(): MemoryCapacity {
    const { heapBytes, totalBytes } = this.ceiling;
    return {
      heapBytes: Math.max(workingBytesMin, heapBytes - this.data.heapBytes),
      totalBytes: Math.max(workingBytesMin, totalBytes - this.data.memoryBytes),
    };
  }

  /** What the data leave below the ceiling of any member. Keys on disk make room for a command. */
  freeUnder({ heapBytes, totalBytes }: MemoryCapacity): number {
    if (this.data.disk !== null) return Math.min(heapBytes, totalBytes);
    return Math.min(heapBytes - this.data.heapBytes, totalBytes - this.data.memoryBytes);
  }

  /** What one command may take on this node. */
  get commandBytes(): number {
    return wholeBytes(this.freeUnder(this.ceiling));
  }

  /** Names the three largest users of a limit: `data 201 MiB, users 9 MiB, of 269 MiB`. */
  describe(limit: MemoryLimit): string {
    const parts = [{ name: 'data', bytes: this.dataBytes(limit) }];
    for (const { consumer, bytes, heapBytes } of limit === 'maxmemory' ? [] : this.all) {
      if (consumer.givesWay) continue;
      parts.push({ name: consumer.description, bytes: limit === 'heap' ? heapBytes : bytes });
    }
    const other = { maxmemory: emptyBytes, heap: this.otherHeapBytes, memory: this.otherBytes };
    const size = (bytes: number) => `${Math.round(Math.max(0, bytes) / mebibyte)} MiB`;
    const largest = parts
      .sort((a, b) => b.bytes - a.bytes)
      .filter(({ bytes }, rank) => rank === 0 || (rank < 3 && bytes >= mebibyte))
      .map(({ name, bytes }) => `${name} ${size(bytes)}`);
    const whole = `${largest.join(', ')}, of ${size(this.dataBytesMax(limit) + other[limit])}`;
    const { count = 0, memoryBytes = 0 } = this.data.tokens ?? {};
    if (!this.hasManyTokens) return whole;
    return `${whole}; ${count} tokens of ONCE take ${size(memoryBytes)} until they expire`;
  }

  /** Tokens are never evicted, and DBSIZE does not count them, so they can puzzle an operator. */
  get hasManyTokens(): boolean {
    return (this.data.tokens?.memoryBytes ?? 0) > this.data.contentBytes / 10;
  }
}
