import { expect, it } from '@jest/globals';
import { User } from '@kiwi/access-control';
import { revocationBytesMax, Revocations, stampOf } from './revocations.ts';

const userWith = (rules: string, name = 'bob') => new User(name).changed(rules.split(' '), null);

function replicated(): Revocations {
  const revocations = new Revocations();
  revocations.replaceWith(null);
  return revocations;
}

/** Whose commands are refused if they were checked before the change. */
function refusedBy(rules: string, change: string): string {
  const revocations = replicated();
  const before = userWith(rules);
  revocations.record(before, before.changed(change.split(' '), null), 1_000);
  expect(revocations.refuses(stampOf('alice', 0, true))).toBe(false);
  expect(revocations.refuses(stampOf('bob', revocations.version, true))).toBe(false);
  if (revocations.refuses(stampOf('bob', 0, false))) return 'all';
  return revocations.refuses(stampOf('bob', 0, true)) ? 'provisional' : 'none';
}

it.each([
  ['on +@all ~*', '-get', 'all'],
  ['on +get +set', '-set', 'all'],
  ['on +@all -@write +set', '-@write', 'all'],
  ['on +@all', '-@all +get', 'all'],
  ['on ~a', 'resetkeys %R~a', 'all'],
  ['on ~*', 'resetkeys ~a', 'all'],
  ['on &a &b', 'resetchannels &a', 'all'],
  ['on +get', 'db=1', 'all'],
  ['on (+get ~a)', 'clearselectors', 'all'],
  ['on >a', 'off', 'provisional'],
  ['on >a >b', '<a', 'provisional'],
  ['on nopass', '>a', 'provisional'],
  ['on >a', '>b', 'none'],
  ['on >a', 'nopass', 'none'],
  ['on +get %R~a &a db=1', '+set ~a ~b &b db=1,2 (+del ~c)', 'none'],
  ['on +@all -get -set', '+get', 'none'],
  ['on +get -@admin', '+@all', 'none'],
])('after "%s", the change "%s" refuses commands in flight: %s', (rules, change, refused) => {
  expect(refusedBy(rules, change)).toBe(refused);
});

it('a user that is deleted and created again is not the user of an older stamp', () => {
  const revocations = replicated();
  revocations.record(userWith('on'), undefined, 1_000);
  const successor = stampOf('bob', revocations.version, false);
  revocations.record(userWith('on +get'), userWith('on'), 1_000);
  expect(revocations.hasDeleted(stampOf('bob', 0, false))).toBe(true);
  expect(revocations.hasDeleted(successor)).toBe(false);
});

it('the list is bounded, and refuses the stamps that it can no longer judge', () => {
  const revocations = replicated();
  const name = (n: number) => `${n}`.padEnd(revocationBytesMax / 3, 'x');
  for (const n of [1, 2, 3]) revocations.record(userWith('on', name(n)), undefined, n * 1_000);
  const loaded = replicated();
  loaded.replaceWith(revocations.stored());
  expect(loaded.stored()?.users).toHaveLength(2);
  expect(loaded.refuses(stampOf(name(1), 999, false))).toBe(true);
  expect(loaded.refuses(stampOf('alice', 1_000, false))).toBe(false);
});

it('before the ninth revision, it protects reads but is not stored', () => {
  const revocations = new Revocations();
  revocations.record(userWith('on'), undefined, 1_000);
  expect(revocations.refuses(stampOf('bob', 0, false))).toBe(true);
  expect(revocations.stored()).toBeNull();
});
