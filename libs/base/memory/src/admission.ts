import { sumOf } from '@kiwi/kernel';
import type { Ledger } from './ledger.ts';
import { mebibyte } from './limits.ts';
import { wholeBytes } from './memory-report.ts';

/** Memory of Node.js itself: code, stacks and buffers. */
const runtimeBytes = 128 * mebibyte;
/** The rest is for garbage, for commands in flight, and for checkpoints. */
const memoryShare = 0.7;
/** Raft keeps this much of the applied log in memory. */
export const recentLogBytes = 8 * mebibyte;
/** Shards beyond their fair share leave this much of the machine to those below theirs. */
export const reserveShare = 1 / 32;
/** Machines of one type report slightly different amounts of memory. */
const tolerance = 1.01;

/** What a machine offers. `processBytes` and `heapBytes` are the capacity of each process. */
export interface MachineSize {
  readonly memoryBytes: number;
  readonly processBytes: number;
  readonly heapBytes: number;
  readonly hasBudget: boolean;
}

/** What any member of a group needs. Clients, feeds and keys on disk are no part of it. */
export interface Footprint {
  /** What its process needs without data. */
  readonly baseBytes: number;
  readonly keyBytes: number;
  /** Indexes, scripts and users, which stay in memory even with a budget. */
  readonly residentBytes: number;
  readonly heapBytes: number;
}

/** A machine, with the members that it has or would have. */
export interface Layout {
  readonly size: MachineSize;
  readonly members: readonly Footprint[];
  /** The number of processes under a supervisor. Default: a node without shards. */
  readonly processes?: number;
  /** Whether the members have equal shares of the machine, whatever they use. */
  readonly hasEqualShares?: boolean;
}

/** The capacity of a machine. A supervisor costs as much as each of its `processes`. */
export function capacityOf(memoryBytes: number, processes = 0): number {
  return Math.max(0, (memoryBytes - (processes + 1) * runtimeBytes) * memoryShare);
}

export function footprintOf({ data, accounts, feedBytes }: Ledger): Footprint {
  const resident = [accounts.indexes, accounts.scripts, accounts.users];
  const ofKeys = (bytes: number) => (data.disk === null ? wholeBytes(bytes - feedBytes) : 0);
  return {
    baseBytes: accounts.startup.bytes + recentLogBytes,
    keyBytes: ofKeys(data.memoryBytes),
    residentBytes: sumOf(resident.map(({ bytes }) => bytes)),
    heapBytes: ofKeys(data.heapBytes) + sumOf(resident.map(({ heapBytes }) => heapBytes)),
  };
}

/**
 * Says why a machine would be full, with both sizes, or returns null. It may be as full as one of
 * the `present` ones, so that a full cluster or a cache can still replace a member.
 */
export function memoryShortfallOf(who: string, planned: Layout, present: readonly Layout[] = []) {
  const { limit, bytes, bytesMax, load } = tightestLimitOf(planned);
  const accepted = present.map((layout) => tightestLimitOf(layout).load * tolerance);
  if (load <= Math.max(1, ...accepted)) return null;
  const has = Math.round(bytesMax / mebibyte);
  const needs = Math.ceil(bytes / mebibyte);
  return `${who} would have ${has} MiB of ${limit} for data, and needs ${needs} MiB. Give it more ${limit}, delete keys, or start it with storage.memory_bytes (docs/operating/sizing.md)`;
}

/** The same for a start with more processes. The resharding that follows ends equal shares. */
export function restartShortfallOf(who: string, planned: Layout): string | null {
  const subject = `With cluster.shards = ${planned.processes}, ${who}`;
  // The limits of each process stay as they are, however full it is.
  const size = { ...planned.size, processBytes: Infinity, heapBytes: Infinity };
  return (
    memoryShortfallOf(subject, { ...planned, size, hasEqualShares: false }) ??
    memoryShortfallOf(subject, { ...planned, size })
  );
}

function tightestLimitOf({ size, members, processes = 0, hasEqualShares = false }: Layout) {
  const machineMax = capacityOf(size.memoryBytes, processes);
  const held = members.map((one) => one.residentBytes + (size.hasBudget ? 0 : one.keyBytes));
  const baseBytes = Math.max(0, ...members.map((one) => one.baseBytes));
  const largest = baseBytes + Math.max(0, ...held);
  const together =
    hasEqualShares || processes < 2
      ? largest * members.length
      : sumOf(held) + processes * baseBytes + machineMax * reserveShare;
  const onHeap = size.hasBudget ? 0 : Math.max(0, ...members.map((one) => one.heapBytes));
  return [
    { limit: 'memory', bytes: together, bytesMax: machineMax },
    { limit: 'memory', bytes: largest, bytesMax: size.processBytes },
    { limit: 'heap', bytes: onHeap, bytesMax: size.heapBytes },
  ]
    .map((one) => ({ ...one, load: one.bytes / Math.max(1, one.bytesMax) }))
    .reduce((tightest, one) => (one.load > tightest.load ? one : tightest));
}
