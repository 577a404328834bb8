import { describe, expect, it } from '@jest/globals';
import { HashValue } from '@kiwi/datatypes';
import { SeededRandom } from '@kiwi/kernel/testing';
import type { Database } from '../database.ts';
import { EvictionCandidates } from '../eviction.ts';
import { keySlot } from '../key-slot.ts';
import { MovingMember } from '../testing/moving-member.ts';
import { shownExpiring } from './slot-figures.ts';

const slotOf = (key: string) => ({ first: keySlot(key), last: keySlot(key) });

describe.each([null, 0])('with the budget %p', (budget) => {
  const random = new SeededRandom(1);

  it('expiry stops at a key or field of a resting slot, unless it is told to go on', async () => {
    const member = new MovingMember(budget);
    const hash = HashValue.of(['f', 'v']);
    hash.setDeadline('f', 4);
    member.db.put('{a}hash', hash);
    for (const [i, key] of ['b', 'a', 'c'].entries()) member.db.putUntil(key, 1, i + 1);
    await member.restart();
    const { keyspace, db } = member;
    keyspace.clock.nowMs = keyspace.clock.appliedMs = 9;
    keyspace.moving.resting = slotOf('a');
    expect(keyspace.isExpiryStopped).toBe(false);
    expect([keyspace.expireDue(9), keyspace.isExpiryStopped]).toEqual([1, true]);
    expect(keyspace.expireDue(1, undefined, true)).toBe(1);
    expect([keyspace.expireDue(9), db.size]).toEqual([1, 1]);
    keyspace.moving.unmovedDatabases = [0];
    keyspace.expireDue(9);
    expect(db.size).toBe(0);
  });

  it('eviction passes resting slots by', () => {
    const { keyspace, db } = new MovingMember(budget);
    for (const key of ['a', 'b']) db.put(key, 1);
    keyspace.moving.resting = slotOf('a');
    const candidates = new EvictionCandidates(keyspace, () => random.next());
    const next = () => candidates.next('allkeys-lru', 5, () => false)?.key ?? 'b';
    expect(new Set(Array.from({ length: 50 }, next))).toEqual(new Set(['b']));
  });

  it('listings and counts cover only the slots that are shown', () => {
    const { keyspace, db } = new MovingMember(budget);
    const pinned = keyspace.databases[1] as Database;
    for (let i = 0; i < 1000; i++) db.putUntil(`{a}${i}`, 1, 50);
    db.put('b', 1);
    db.putUntil('c', 1, 50);
    pinned.put('a', 1);
    keyspace.moving.shownSlots = (slot) => slot !== keySlot('a');
    keyspace.moving.unmovedDatabases = [1];
    expect([[...db.keys()], db.shownSize, shownExpiring(db)]).toEqual([['b', 'c'], 2, 1]);
    expect(db.scan(0, 1)).toEqual({ next: keySlot('c'), keys: ['b'] });
    expect(db.scan(keySlot('c'), 1)).toEqual({ next: 0, keys: ['c'] });
    const drawn = Array.from({ length: 30 }, () => db.randomKey(() => random.next()));
    expect(new Set(drawn)).toEqual(new Set(['b', 'c']));
    expect([[...pinned.keys()], pinned.shownSize]).toEqual([['a'], 1]);
    keyspace.moving.shownSlots = () => false;
    expect(db.randomKey(() => 0)).toBeUndefined();
    keyspace.moving.shownSlots = null;
    expect(db.shownSize).toBe(1002);
  });
});
