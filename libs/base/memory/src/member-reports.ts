import type { Ledger } from './ledger.ts';
import type { MemoryCapacity } from './limits.ts';
import type { MemoryReport } from './memory-report.ts';

/**
 * What a member does not repeat stops holding the cluster back: a complaint soon, and a size later.
 * A room that the data still fit into stays, because a member that is down must apply everything.
 */
export const validMs = { complaint: 3_000, size: 60_000 };
/** A leader with data on disk cannot tell their size in memory, so it evicts this much a report. */
const sharePerReport = 1 / 256;

interface Entry extends MemoryReport {
  readonly member: string;
  readonly atMs: number;
  /** The size of this node's data when the report came. */
  readonly contentBytes: number;
  /** The smallest such size since the member's memory became full. */
  readonly tooLargeBytes: number;
  /** The capacity that the member named when it was last full. */
  readonly named: (MemoryCapacity & { readonly atMs: number }) | undefined;
}

const lacksMemory = (capacity: MemoryCapacity | null): boolean =>
  capacity !== null && Math.min(capacity.heapBytes, capacity.totalBytes) < Infinity;

/** The last report of each other member. All hold the same data, so the smallest voter decides. */
export class MemberReports {
  /** What the last review has found among the voters. */
  full: readonly Entry[] = [];
  fullDisk: string | null = null;
  awaitsCheckpoint = false;
  capacities: readonly MemoryCapacity[] = [];
  readonly #entries = new Map<string, Entry>();
  readonly #ledger: Ledger;

  constructor(ledger: Ledger) {
    this.#ledger = ledger;
  }

  get(member: string): Entry | undefined {
    return this.#entries.get(member);
  }

  add(member: string, report: MemoryReport, atMs: number): void {
    const last = this.get(member);
    const named = report.capacity ? { ...report.capacity, atMs } : last?.named;
    const { contentBytes } = this.#ledger.data;
    const headroom = report.headroom ?? last?.headroom;
    // Writers that outpace eviction would otherwise raise its target with every report.
    const wasFull = last && lacksMemory(last.capacity) && atMs - last.atMs <= validMs.complaint;
    const tooLargeBytes = Math.min(contentBytes, wasFull ? last.tooLargeBytes : Infinity);
    this.#entries.set(member, {
      ...report,
      headroom,
      member,
      atMs,
      contentBytes,
      tooLargeBytes,
      named,
    });
  }

  review(voters: readonly string[], nowMs: number): void {
    // Only a voter counts while it is down. Any other node that is silent may have been removed.
    for (const { member, atMs } of this.#entries.values()) {
      if (nowMs - atMs > validMs.size && !voters.includes(member)) this.#entries.delete(member);
    }
    const entries = voters.flatMap((member) => this.get(member) ?? []);
    const recent = entries.filter(({ atMs }) => nowMs - atMs <= validMs.complaint);
    this.full = recent.filter(({ capacity }) => capacity !== null);
    this.fullDisk = recent.find(({ fullDisk }) => fullDisk !== null)?.fullDisk ?? null;
    this.awaitsCheckpoint = recent.some(({ pressure }) => pressure === 'backpressure');
    const named = entries.flatMap((entry) => entry.named ?? []);
    this.capacities = named.filter(({ atMs }) => nowMs - atMs <= validMs.size);
  }

  /** The room of a member with its data in memory, once it has applied what this node has. */
  freeBytesOf({ member, headroom, contentBytes, atMs }: Entry, feedBytes: number, nowMs: number) {
    if (headroom === undefined) return Infinity;
    const { data } = this.#ledger;
    const freeBytes =
      data.disk === null
        ? feedBytes + this.#ledger.freeUnder(headroom.ceiling)
        : feedBytes + headroom.freeBytes - Math.max(0, data.contentBytes - contentBytes);
    if (freeBytes >= 1 || nowMs - atMs <= validMs.size) return freeBytes;
    this.#entries.delete(member);
    return Infinity;
  }

  /** By how much the data are too large for a voter. Its next report comes too late to tell. */
  excess(limit: 'heap' | 'memory'): number {
    const { data } = this.#ledger;
    let bytes = 0;
    for (const { capacity, tooLargeBytes } of this.full) {
      const { heapBytes, totalBytes } = capacity as MemoryCapacity;
      if (data.disk === null) {
        const bytesMax = limit === 'heap' ? heapBytes : totalBytes;
        bytes = Math.max(bytes, this.#ledger.dataBytes(limit) - bytesMax);
      } else if (limit === 'memory' && lacksMemory(capacity)) {
        const bytesMax = Math.min(totalBytes, tooLargeBytes * (1 - sharePerReport));
        bytes = Math.max(bytes, data.contentBytes - bytesMax);
      }
    }
    return bytes;
  }
}
