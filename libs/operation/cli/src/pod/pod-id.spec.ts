import { expect, it } from '@jest/globals';
import { planOf } from './pod-id.ts';
import { ordinalOf } from './roster.ts';
import type { Roster } from './roster.ts';

/** The position of each id is the ordinal of its pod. */
function roster(ids: readonly (number | null)[], removed: number[] = [], hasLeader = true): Roster {
  const members = ids.flatMap((id, i) => (id === null ? [] : { id, ordinal: i }));
  return { members, removed, hasLeader };
}

const none = roster([], [], false);
const plan = (ordinal: number, answers: Roster[], more = {}) =>
  planOf({ ordinal, storedId: null, restores: false, ...more }, answers)?.join(' ');

it('gives the founders their ids at once, and lets further pods wait for the cluster', () => {
  expect([0, 2, 3].map((ordinal) => plan(ordinal, []))).toEqual(['1 start', '3 start', undefined]);
  expect(plan(3, [roster([1, 2, 3], [], false)])).toBeUndefined();
  expect(plan(4, [roster([1, 2, 3])])).toBe('5 join');
});

it("keeps a member's id, also a random one of Kiwi 1.2 whose volume is lost", () => {
  expect(plan(0, [], { storedId: 512 })).toBe('512 start');
  expect(plan(0, [roster([512, 2, 3], [1], false)])).toBe('512 start');
});

it('gives pods that return new ids, which do not depend on who joins first', () => {
  const removed = [4, 5];
  const returning = (ids: (number | null)[]) =>
    [3, 4, 5].map((ordinal) => plan(ordinal, [roster(ids, removed)], { storedId: 4 }));
  expect(returning([1, 2, 3])).toEqual(['6 join', '7 join', '8 join']);
  expect(returning([1, 2, 3, null, 7])).toEqual(['6 join', '7 start', '8 join']);
});

it('restores only when both other founders say that they have no data', () => {
  const first = (...answers: Roster[]) => plan(0, answers, { restores: true });
  expect([first(), first(none), first(none, none)]).toEqual([undefined, undefined, '1 restore']);
  expect(first(roster([1, 2, 3], [], false), none)).toBe('1 start');
  expect(plan(1, [], { restores: true })).toBe('2 join');
});

it('takes no member outside the StatefulSet for one of its pods', () => {
  const sibling = { origin: 'http://db-1-0.db-1-members:7379' };
  const addresses = ['db-1-4.db-1-members:7379', 'db-1-4.example:7379', 'rack-4.db-1-members:7379'];
  const ordinals = [...addresses, '10.0.0.4:7379'].map((address) => ordinalOf(address, sibling));
  expect(ordinals).toEqual([4, NaN, NaN, NaN]);
});

it('lets the pods of a standby site wait for the main site, and gives them ids of their own', () => {
  const isStandby = true;
  const main = { ...roster([]), members: [1, 2, 3].map((id) => ({ id, ordinal: NaN })) };
  expect(plan(0, [none, none], { isStandby })).toBeUndefined();
  expect([0, 2].map((one) => plan(one, [main], { isStandby }))).toEqual(['101 join', '103 join']);
});
