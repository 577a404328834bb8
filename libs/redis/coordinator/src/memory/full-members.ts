import type { KeyspaceView } from '@kiwi/state-machine';
import type { NodeId } from '@kiwi/raft-core';
import type { MemoryCapacity } from './memory-limits.ts';

/** How long a member's report stays valid. */
const validMs = 3_000;
/**
 * A leader with its data on disk cannot tell what they take in a member's memory. So it evicts at
 * least this share of them for each report that the member is still full.
 */
const sharePerReport = 1 / 256;

interface Report extends MemoryCapacity {
  readonly untilMs: number;
  /** The size of the leader's data when the report came. */
  readonly contentBytes: number;
  readonly isDiskFull: boolean;
}

/**
 * Other members that have no room for more data. All members hold the same data, so the smallest
 * one sets the limit.
 */
export class FullMembers {
  readonly #reports = new Map<NodeId, Report>();
  readonly #keyspace: KeyspaceView;

  constructor(keyspace: KeyspaceView) {
    this.#keyspace = keyspace;
  }

  /** @param capacity null when the member has room again */
  reported(
    member: NodeId,
    capacity: MemoryCapacity | null,
    nowMs: number,
    isDiskFull = false,
  ): void {
    const { contentBytes } = this.#keyspace;
    if (capacity === null) this.#reports.delete(member);
    else
      this.#reports.set(member, {
        ...capacity,
        untilMs: nowMs + validMs,
        contentBytes,
        isDiskFull,
      });
  }

  isAny(nowMs: number): boolean {
    if (this.#reports.size === 0) return false;
    for (const [member, { untilMs }] of this.#reports) {
      if (untilMs < nowMs) this.#reports.delete(member);
    }
    return this.#reports.size > 0;
  }

  /** Whether a member is full for another reason than its disk. */
  isAnyOutOfMemory(nowMs: number): boolean {
    return this.isAny(nowMs) && [...this.#reports.values()].some(({ isDiskFull }) => !isDiskFull);
  }

  /** A member whose disk can take no more data, or null. */
  withFullDisk(nowMs: number): NodeId | null {
    if (!this.isAny(nowMs)) return null;
    return [...this.#reports].find(([, { isDiskFull }]) => isDiskFull)?.[0] ?? null;
  }

  /**
   * Returns by how much the leader's keyspace is too large for a member. A member reports only much
   * later that it has room again, so eviction must not continue until then.
   */
  excess(): { bytes: number; onHeap: boolean } {
    const { heapBytes, memoryBytes, disk } = this.#keyspace;
    if (disk !== null) return { bytes: this.#excessOnDisk(), onHeap: false };
    let bytes = 0;
    for (const capacity of this.#reports.values()) {
      if (heapBytes > capacity.heapBytes)
        return { bytes: heapBytes - capacity.heapBytes, onHeap: true };
      bytes = Math.max(bytes, memoryBytes - capacity.totalBytes);
    }
    return { bytes, onHeap: false };
  }

  #excessOnDisk(): number {
    let limit = Infinity;
    for (const { heapBytes, totalBytes, contentBytes } of this.#reports.values()) {
      // A member with its data on disk names no capacity.
      if (Math.min(heapBytes, totalBytes) === Infinity) continue;
      limit = Math.min(limit, totalBytes, contentBytes * (1 - sharePerReport));
    }
    return Math.max(0, this.#keyspace.contentBytes - limit);
  }
}
