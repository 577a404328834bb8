import type { Keyspace } from '@kiwi/keyspace';
import type { NodeId } from '@kiwi/raft-core';
import type { MemoryCapacity } from './memory-limits.ts';

/** How long a member's report stays valid. */
const validMs = 3_000;

interface Report extends MemoryCapacity {
  readonly untilMs: number;
  readonly isDiskFull: boolean;
}

/**
 * Other members that have no room for more data. All members hold the same data, so the smallest
 * one sets the limit.
 */
export class FullMembers {
  readonly #reports = new Map<NodeId, Report>();

  /** @param capacity null when the member has room again */
  reported(
    member: NodeId,
    capacity: MemoryCapacity | null,
    nowMs: number,
    isDiskFull = false,
  ): void {
    if (capacity === null) this.#reports.delete(member);
    else this.#reports.set(member, { ...capacity, untilMs: nowMs + validMs, isDiskFull });
  }

  isAny(nowMs: number): boolean {
    if (this.#reports.size === 0) return false;
    for (const [member, { untilMs }] of this.#reports) {
      if (untilMs < nowMs) this.#reports.delete(member);
    }
    return this.#reports.size > 0;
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
  excessOf({ heapBytes, memoryBytes }: Keyspace): { bytes: number; onHeap: boolean } {
    let bytes = 0;
    for (const capacity of this.#reports.values()) {
      if (heapBytes > capacity.heapBytes)
        return { bytes: heapBytes - capacity.heapBytes, onHeap: true };
      bytes = Math.max(bytes, memoryBytes - capacity.totalBytes);
    }
    return { bytes, onHeap: false };
  }
}
