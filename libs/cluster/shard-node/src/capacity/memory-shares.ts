import { sumOf } from '@kiwi/kernel';
import { slotCount } from '@kiwi/keyspace';
import { reserveShare } from '@kiwi/memory';

/** What a process tells the others of its machine, through their supervisor. */
export interface MemoryClaim {
  readonly usedBytes: number;
  /** The memory of its keys if all were loaded. */
  readonly dataBytes: number;
  /** What is about to arrive from another shard. */
  readonly wantedBytes: number;
  /** The slots that its member has or is getting; 0 without a member. */
  readonly slots: number;
}

export interface MemoryShare {
  readonly bytes: number;
  /** What it could have if no other process grew. */
  readonly reachableBytes: number;
  /** What its slots entitle it to when memory is short. */
  readonly fairBytes: number;
}

/** A process without slots needs some room for its clients. */
const slotsMin = slotCount / 64;
/** This share of a budget is divided equally, so that a shard without data can begin. */
const equalShare = 1 / 16;

/**
 * Divides the memory of a machine. Each process keeps what it uses, gets what it awaits if that is
 * free, and shares the rest by slots. So a shard can fill what the others leave. When memory gets
 * short, only those beyond their fair share give way. The shares never exceed the machine.
 */
export function memoryShares(machineBytes: number, claims: readonly MemoryClaim[]): MemoryShare[] {
  const forwarding = sumOf(claims.map(({ slots, usedBytes }) => (slots === 0 ? usedBytes : 0)));
  const fair = divided(
    Math.max(0, machineBytes - forwarding),
    claims.map(({ slots }) => slots),
  );
  let free = machineBytes - sumOf(claims.map(({ usedBytes }) => usedBytes));
  const held = claims.map(({ usedBytes, wantedBytes }) => {
    const granted = wantedBytes <= free ? wantedBytes : 0;
    free -= granted;
    return usedBytes + granted;
  });
  const gaps = claims.map(({ slots }, i) => (slots === 0 ? 0 : at(fair, i) - at(held, i)));
  const lacks = gaps.map((gap) => Math.max(0, gap));
  const reserve = Math.min(machineBytes * reserveShare, sumOf(lacks));
  const reserved = divided(Math.max(0, Math.min(free, reserve)), lacks);
  // Memory that is not free yet goes to nobody.
  const bySlots = claims.map(({ slots }) => Math.max(slots, slotsMin));
  const bySurplus = gaps.map((gap) => Math.max(0, -gap));
  const changes = divided(free - reserve, free >= reserve ? bySlots : bySurplus);
  return claims.map((_, i) => {
    const bytes = Math.max(0, at(held, i) + at(reserved, i) + at(changes, i));
    const reachableBytes = free >= reserve ? bytes - at(changes, i) + free - reserve : bytes;
    return { bytes, reachableBytes, fairBytes: at(fair, i) };
  });
}

/** The parts of a budget for data on disk, by the size of the data. Their sum is at most 1. */
export function budgetParts(sizes: readonly number[]): number[] {
  return divided(1 - equalShare, sizes).map((part) => part + equalShare / sizes.length);
}

function divided(total: number, weights: readonly number[]): number[] {
  const sum = sumOf(weights);
  return weights.map((weight) => (sum === 0 ? 0 : (total * weight) / sum));
}

function at(numbers: readonly number[], index: number): number {
  return numbers[index] as number;
}
