import { describe, expect, it } from '@jest/globals';
import { maxmemoryPolicies } from '@kiwi/kernel';
import { SeededRandom } from '@kiwi/kernel/testing';
import { accessKindOf, keySlot, Keyspace } from '@kiwi/keyspace';
import type { Database, EvictionPolicy } from '@kiwi/keyspace';
import { EvictionChoice } from './eviction-choice.ts';

const large = 'x'.repeat(200_000);
const farMs = 1e12;

/** A keyspace with small keys. Each look at its clock takes a millisecond. */
function cache(maxmemoryPolicy: EvictionPolicy, smallKeys: number, prefix = '') {
  const frequency = { lfuLogFactor: 10, lfuDecayTimeMinutes: 1 };
  const settings = { maxmemoryBytes: 0, maxmemoryPolicy, maxmemorySamples: 5, ...frequency };
  const dice = new SeededRandom(1);
  const random = () => dice.next();
  const keyspace = new Keyspace();
  keyspace.trackAccess(accessKindOf(maxmemoryPolicy), frequency, random);
  const db = keyspace.databases[0] as Database;
  for (let i = 0; i < smallKeys; i++) db.putUntil(`${prefix}${i}`, 'x'.repeat(50), farMs + i);
  let nowMs = 0;
  const choice = new EvictionChoice(keyspace, () => nowMs++, random);
  /** Makes one choice, and deletes its keys. */
  const step = (onHeap = true): string[] => {
    nowMs += 100;
    return [...choice.choose(1, onHeap, settings)].flatMap(([index, keys]) =>
      keys.filter((key) => keyspace.databases[index]?.delete(key)),
    );
  };
  const evictAll = (onHeap = true): string[] => {
    const evicted: string[] = [];
    for (let keys = step(onHeap); keys.length > 0 || choice.isSearching; keys = step(onHeap))
      evicted.push(...keys);
    return evicted;
  };
  return { keyspace, db, choice, step, evictAll };
}

describe('the choice of keys for an entry', () => {
  it('finds an old large value at once, among 100,000 small keys', () => {
    const { keyspace, db, step } = cache('allkeys-lru', 100_000);
    const ages: number[] = [];
    for (let i = 0; i < 1400; i++) {
      keyspace.clock.nowMs += 20;
      db.put(`large:${i}`, large);
      if (i >= 800) ages.push(...step().map((key) => i - Number(key.split(':')[1])));
    }
    expect([ages.length, db.expiring]).toEqual([600, 100_000]);
    expect(ages.filter((age) => age > 400).length).toBeGreaterThan(570);
  });

  it.each(maxmemoryPolicies.filter((policy) => policy !== 'noeviction'))(
    'with %s gives up only after the last value on the heap that may go, in any database',
    (policy) => {
      const { keyspace, evictAll } = cache(policy, 3000);
      for (const db of keyspace.databases) {
        db.putUntil('volatile', large, farMs);
        db.put('lasting', large);
      }
      expect(evictAll()).toHaveLength(policy.startsWith('volatile') ? 16 : 32);
    },
  );

  it('tells a search that needs more time from one that has ended', () => {
    const { db, choice, step, evictAll } = cache('volatile-lru', 30_000, '{one slot}');
    for (let i = 0; i < 1000; i++) db.put(`{one slot}lasting:${i}`, large);
    expect([step(), choice.isSearching]).toEqual([[], true]);
    expect([evictAll(), choice.isSearching]).toEqual([[], false]);
    db.setDeadline('{one slot}lasting:7', farMs);
    expect(evictAll()).toEqual(['{one slot}lasting:7']);
  });

  it('finds the only key whose slot is not moving', () => {
    const { keyspace, db, evictAll } = cache('allkeys-random', 5000, '{moving}');
    keyspace.moving.resting = { first: keySlot('moving'), last: keySlot('moving') };
    db.put('other', 1);
    expect(evictAll(false)).toEqual(['other']);
  });
});
