import { SetValue } from '@kiwi/datatypes';
import { describe, expect, it } from '@jest/globals';
import * as fc from 'fast-check';
import { Keyspace } from '@kiwi/keyspace';
import type { CommandContext } from '../table/command-context.ts';
import { difference, intersection, intersectionSize, union } from './set-algebra.ts';
import type { Operand } from './set-algebra.ts';

const context = { keyspace: new Keyspace() } as CommandContext;

function setOf(members: Iterable<string>): SetValue {
  const set = new SetValue();
  for (const member of members) set.add(member);
  return set;
}

function membersOf(set: SetValue): string[] {
  return [...set.members()].sort();
}

/** The operands are plain sets. An empty one represents a missing key. */
const operands = fc.array(
  fc.uniqueArray(fc.nat(40).map(String), { maxLength: 40, size: 'max' }).map((all) => new Set(all)),
  { minLength: 1, maxLength: 5 },
);
/** Every second operand is held. */
const operandOf = (set: SetValue, i: number): Operand => ({
  key: String(i),
  size: set.size,
  bytes: set.size,
  isHeld: i % 2 === 0,
  value: () => (set.size === 0 ? undefined : set),
});
const sorted = (members: Iterable<string>) => [...members].sort();

describe('set algebra', () => {
  it('matches the definitions', async () => {
    await fc.assert(
      fc.property(operands, (sets) => {
        const given = sets.map(setOf).map(operandOf);
        const [first = new Set<string>(), ...others] = sets;
        const inAll = [...first].filter((member) => others.every((set) => set.has(member)));
        const inNone = [...first].filter((member) => !others.some((set) => set.has(member)));
        expect(membersOf(intersection(given, context))).toEqual(sorted(inAll));
        expect(membersOf(difference(given, context))).toEqual(sorted(inNone));
        expect(membersOf(union(given, context))).toEqual(
          sorted(new Set(sets.flatMap((set) => [...set]))),
        );
        expect(intersectionSize(given, 3)).toBe(Math.min(3, inAll.length));
      }),
      { numRuns: 300 },
    );
  });

  it('accepts the same set several times', () => {
    const set = operandOf(setOf(['a', 'b']), 0);
    expect(membersOf(intersection([set, set], context))).toEqual(['a', 'b']);
    expect(membersOf(union([set, set], context))).toEqual(['a', 'b']);
    expect(membersOf(difference([set, set], context))).toEqual([]);
  });

  it('changes none of the sets', () => {
    const sets = [setOf(['a', 'b', 'c']), setOf(['b']), setOf(['c', 'd'])];
    const before = sets.map(membersOf);
    for (const operation of [intersection, union, difference])
      operation(sets.map(operandOf), context);
    expect(sets.map(membersOf)).toEqual(before);
  });
});
