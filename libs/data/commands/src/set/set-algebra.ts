import { copied, SetValue } from '@kiwi/datatypes';
import type { ReadonlySetValue } from '@kiwi/datatypes';
import { exceedsLimit } from '../limits/gathering.ts';
import {
  needMemory,
  reservedBytesOf,
  reserveResult,
  stringOverheadBytes,
} from '../limits/reserving.ts';
import { resultTooLarge, SizeBudget } from '../limits/size-budget.ts';
import { batchBytes, distinct, heldValues, sourcesAt } from '../limits/sources.ts';
import type { Source, SourceKind } from '../limits/sources.ts';
import { perElement, perElementOfSmallest } from '../limits/work.ts';
import { wrongType } from '../table/command-error.ts';
import type { CommandContext } from '../table/command-context.ts';
import type { KeyFlag } from '../table/command-info.ts';
import type { DataCommand } from '../table/command.ts';
import { allKeys, keyAt, keysFrom } from '../table/definition.ts';
import { ElementReply } from '../table/element-reply.ts';
import { isSet } from './set-at.ts';
import { subtractSmall } from './subtraction.ts';

/** Its value is undefined for a missing key, which counts as an empty set. */
export type Operand = Source<ReadonlySetValue | undefined>;

const setKind: SourceKind<ReadonlySetValue | undefined> = {
  from(value) {
    if (value === undefined || isSet(value)) return value;
    throw wrongType;
  },
  sizeOf: (set) => set?.size ?? 0,
};

export function operandsAt(context: CommandContext, keys: readonly string[]): Operand[] {
  return sourcesAt(context, keys, setKind);
}

/** What a member takes in a set beyond its bytes. */
const memberOverheadBytes = 19;
/** The same while the set grows. */
const memberWorkingBytes = 32;

/** It throws if the result exceeds the limit. */
function resultBudget(sets: readonly Operand[], context: CommandContext): SizeBudget {
  return new SizeBudget(
    context,
    () => resultTooLarge(sets),
    memberOverheadBytes,
    memberWorkingBytes,
  );
}

/** The members that all sets contain. */
export function intersection(
  sets: readonly Operand[],
  context: CommandContext,
  result = new SetValue(),
): SetValue {
  const budget = resultBudget(sets, context);
  forCommonMembers(sets, Infinity, (member) => result.addNew(budget.spend(member)));
  return result;
}

export function intersectionSize(sets: readonly Operand[], limit: number): number {
  return forCommonMembers(sets, limit, () => undefined);
}

/**
 * Looks up the members of the smallest set in the others, starting with the next smallest. Returns
 * how many it has found, up to a positive limit.
 */
function forCommonMembers(
  sets: readonly Operand[],
  limit: number,
  visit: (member: string) => void,
): number {
  const [smallest, ...others] = distinct(sets).sort((a, b) => a.size - b.size);
  const held = heldValues(others);
  let count = 0;
  for (const member of sifted(smallest?.value()?.members() ?? [], others, true)) {
    if (!held.every((set) => set?.has(member) === true)) continue;
    visit(member);
    if (++count >= limit) break;
  }
  return count;
}

/** The members of any of the sets. */
export function union(
  sets: readonly Operand[],
  context: CommandContext,
  result = new SetValue(),
): SetValue {
  const budget = resultBudget(sets, context);
  for (const operand of distinct(sets)) {
    const set = operand.value();
    const isShared = set?.isPacked === true;
    set?.forEach((member) => {
      if (result.add(isShared ? copied(member) : member)) budget.spend(member);
    });
  }
  return result;
}

/** The size of the union, up to a positive limit. */
export function unionSize(
  sets: readonly Operand[],
  context: CommandContext,
  limit: number,
): number {
  const budget = resultBudget(sets, context);
  const seen = SetValue.temporary();
  for (const operand of distinct(sets)) {
    for (const member of operand.value()?.members() ?? []) {
      if (seen.add(copied(member))) budget.spend(member);
      if (seen.size >= limit) return limit;
    }
  }
  return seen.size;
}

/** The size of the difference, up to a positive limit. It needs no memory for the members. */
export function differenceSize(sets: readonly Operand[], limit: number): number {
  const [first, ...others] = sets as [Operand, ...Operand[]];
  let count = 0;
  forOwnMembers(first, others, () => ++count < limit);
  return count;
}

/** Visits the members of the first set that no other has, by position, while `visit` says so. */
function forOwnMembers(
  first: Operand,
  others: readonly Operand[],
  visit: (member: string) => boolean,
): void {
  const { isRemoved, rest } = subtractSmall(first, others);
  const largestFirst = heldValues(rest.sort((a, b) => b.size - a.size));
  const members = Iterator.from(first.value()?.members() ?? []);
  const left = members.filter((_, position) => !isRemoved(position));
  for (const member of sifted(left, rest, false)) {
    if (!largestFirst.some((set) => set?.has(member) === true) && !visit(member)) return;
  }
}

/**
 * The members of the first set that no other set contains. Either looks up each of its members in
 * the other sets, or removes all of their members from a copy, whichever is less work. A look-up
 * counts half, because it stops at the first set that contains the member. The choice decides the
 * order of the result, so a change of it needs a new revision.
 */
export function difference(
  sets: readonly Operand[],
  context: CommandContext,
  result = new SetValue(),
): SetValue {
  const [first, ...others] = sets as [Operand, ...Operand[]];
  const lookups = (first.size * (others.length + 1)) / 2;
  const removals = first.size + others.reduce((sum, { size }) => sum + size, 0);
  const budget = resultBudget(sets, context);
  if (first.size === 0 || others.some(({ key }) => key === first.key)) return result;
  if (lookups <= removals || exceedsLimit(context, first.value() as ReadonlySetValue)) {
    forOwnMembers(first, others, (member) => {
      result.addNew(budget.spend(member));
      return true;
    });
    return result;
  }
  needMemory(context, reservedBytesOf(first.value()));
  first.value()?.forEach((member) => result.addNew(member));
  for (const set of distinct(others)) set.value()?.forEach((member) => result.delete(member));
  return result;
}

/** The members that all or none of those others contain that are not held. */
function sifted(
  members: Iterable<string>,
  others: readonly Operand[],
  isWanted: boolean,
): Iterable<string> {
  const unheld = others.filter(({ isHeld }) => !isHeld);
  return unheld.length === 0 ? members : siftedInBatches(members, unheld, isWanted);
}

function* siftedInBatches(
  members: Iterable<string>,
  others: readonly Operand[],
  isWanted: boolean,
) {
  const sift = (all: string[]) =>
    others.reduce((kept, other) => {
      const set = kept.length === 0 ? undefined : other.value();
      return kept.filter((member) => (set?.has(member) === true) === isWanted);
    }, all);
  let batch: string[] = [];
  let bytes = 0;
  for (const member of members) {
    batch.push(member);
    if ((bytes += member.length + stringOverheadBytes) < batchBytes) continue;
    yield* sift(batch);
    batch = [];
    bytes = 0;
  }
  yield* sift(batch);
}

/** It fills and returns `result`, which must be empty. */
type Operation = (sets: readonly Operand[], context: CommandContext, result?: SetValue) => SetValue;

/** What differs between the commands of the operations. */
type Described = Pick<DataCommand, 'name' | 'summary' | 'complexity' | 'work' | 'grownKeysOf'>;

/** A command that returns the operation's result for the sets at all keys. */
function reading(operation: Operation, described: Described): DataCommand {
  return {
    ...described,
    syntax: 'key...',
    arity: -2,
    flags: ['readonly'],
    group: 'set',
    categories: ['read', 'set', 'slow'],
    keys: allKeys(1, 'RO', 'access'),
    since: '1.0.0',
    tips: ['nondeterministic_output_order'],
    handler: (context, args, reply) => {
      const result = operation(operandsAt(context, args.slice(1)), context, SetValue.temporary());
      reply.set(result.size);
      result.writeAll(new ElementReply(reply));
    },
  };
}

/**
 * A command that applies the operation to all keys but the first, and stores the result there,
 * replacing any value.
 */
function storing(operation: Operation, access: KeyFlag, described: Described): DataCommand {
  return {
    ...described,
    syntax: 'destination#0 key#1...',
    arity: -3,
    flags: ['write', 'denyoom'],
    group: 'set',
    categories: ['write', 'set', 'slow'],
    keys: [keyAt(1, access, 'update'), keysFrom(2, 'RO', 'access')],
    since: '1.0.0',
    handler: (context, args, reply) => {
      const { db } = context;
      const result = operation(operandsAt(context, args.slice(2)), context);
      const target = args[1] as string;
      if (result.size > 0) {
        reserveResult(context, target, result);
        db.put(target, result);
        db.notify('s', described.name, target);
      } else if (db.delete(target)) db.notify('g', 'del', target);
      reply.integer(result.size);
    },
  };
}

const perMember = 'O(N) where N is the number of members of all sets.';

export const sdiff = reading(difference, {
  name: 'sdiff',
  summary: 'Returns the members of the first set that are in none of the others.',
  complexity: perMember,
  work: perElement(20),
});

export const sdiffstore = storing(difference, 'OW', {
  name: 'sdiffstore',
  summary: 'Stores the members of the first set that are in none of the others.',
  complexity: perMember,
  work: perElement(50),
});

const perSmallest =
  'O(N*M) where N is the number of members of the smallest set and M the number of sets.';

export const sinter = reading(intersection, {
  name: 'sinter',
  summary: 'Returns the intersection of several sets.',
  complexity: perSmallest,
  work: perElementOfSmallest(60),
});

export const sinterstore = storing(intersection, 'RW', {
  name: 'sinterstore',
  summary: 'Stores the intersection of several sets.',
  complexity: perSmallest,
  work: perElementOfSmallest(60),
  // Redis calls its target RW, but the command replaces it.
  grownKeysOf: () => [],
});

export const sunion = reading(union, {
  name: 'sunion',
  summary: 'Returns the union of several sets.',
  complexity: perMember,
  work: perElement(20),
});

export const sunionstore = storing(union, 'OW', {
  name: 'sunionstore',
  summary: 'Stores the union of several sets.',
  complexity: perMember,
  work: perElement(50),
});
