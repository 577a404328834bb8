import { SortedSetValue } from './sorted-set-value.ts';
import type { ReadonlySortedSetValue, ScoredMember } from './sorted-set-value.ts';

/**
 * Up to these default sizes, Redis keeps a sorted set as a listpack, which does not store the sign
 * of 0.
 */
const unsignedEntriesMax = 128;
const unsignedMemberBytesMax = 64;

/**
 * A score as it is stored for a member of a set. As in Redis, -0 becomes 0 unless the set is or
 * ever was large.
 */
export function storedScore(set: ReadonlySortedSetValue, member: string, score: number): number {
  if (!Object.is(score, -0)) return score;
  const { entries, elementBytes } = set.peaks;
  const added = set.scoreOf(member) === undefined ? 1 : 0;
  const isLarge =
    Math.max(entries, set.size + added) > unsignedEntriesMax ||
    Math.max(elementBytes, member.length) > unsignedMemberBytesMax;
  return isLarge ? score : 0;
}

/** Creates a set from elements with distinct members. */
export function sortedSetOf(elements: readonly ScoredMember[]): SortedSetValue {
  const isLarge =
    elements.length > unsignedEntriesMax ||
    elements.some(([member]) => member.length > unsignedMemberBytesMax);
  const set = new SortedSetValue();
  // Adding 0 turns -0 into 0.
  for (const [member, score] of elements) set.set(member, isLarge ? score : score + 0);
  return set;
}
