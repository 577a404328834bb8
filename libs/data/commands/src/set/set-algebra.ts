import { SetValue, unshared } from '@kiwi/datatypes';
import type { ReadonlySetValue } from '@kiwi/datatypes';

/** A set, or undefined for a missing key, which counts as an empty set. */
export type Operand = ReadonlySetValue | undefined;

/**
 * The members that all sets contain, up to `limit` of them. Looks up the members of the smallest
 * set in the others, starting with the next smallest.
 */
export function intersection(sets: readonly Operand[], limit = Infinity): SetValue {
  const result = new SetValue();
  const [smallest, ...others] = [...sets].sort((a, b) => sizeOf(a) - sizeOf(b));
  for (const member of smallest?.members() ?? []) {
    if (!others.every((set) => set?.has(member) === true)) continue;
    result.add(member);
    if (result.size >= limit) break;
  }
  return result;
}

/** The members of any of the sets. */
export function union(sets: readonly Operand[]): SetValue {
  const result = new SetValue();
  for (const set of sets) {
    const isShared = set?.isPacked === true;
    set?.forEach((member) => result.add(isShared ? unshared(member) : member));
  }
  return result;
}

/**
 * The members of the first set that no other set contains. Either looks up each of its members in
 * the other sets, or removes all of their members from a copy, whichever is less work. A look-up
 * counts half, because it stops at the first set that contains the member.
 */
export function difference([first, ...others]: readonly Operand[]): SetValue {
  const lookups = (sizeOf(first) * (others.length + 1)) / 2;
  const removals = sizeOf(first) + others.reduce((sum, set) => sum + sizeOf(set), 0);
  const result = new SetValue();
  if (first === undefined || others.includes(first)) return result;
  if (lookups <= removals) {
    const largestFirst = others.sort((a, b) => sizeOf(b) - sizeOf(a));
    first.forEach((member) => {
      if (!largestFirst.some((set) => set?.has(member) === true)) result.add(member);
    });
    return result;
  }
  first.forEach((member) => result.add(member));
  for (const set of others) set?.forEach((member) => result.delete(member));
  return result;
}

function sizeOf(set: Operand): number {
  return set?.size ?? 0;
}
