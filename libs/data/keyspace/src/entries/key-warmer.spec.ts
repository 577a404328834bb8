import * as fc from 'fast-check';
import { describe, expect, it } from '@jest/globals';
import { keyHash } from './key-hash.ts';
import { expectedKeysMax, KeyWarmer } from './key-warmer.ts';
import { keySlot } from '../key-slot.ts';
import { Keyspace } from '../keyspace.ts';
import { ChangeTracker } from '../table/change-tracker.ts';
import { Table } from '../table/table.ts';

const seed = 77;
const key = fc.oneof(
  { arbitrary: fc.nat(20).map((i) => `key:${i}`), weight: 6 },
  fc.constantFrom('', '{tag}a', '\xff', 'k'.repeat(512), 'k'.repeat(513), 'k'.repeat(70_000)),
);

describe('KeyWarmer', () => {
  it('returns slot and hash of every key, expected or not', async () => {
    const step = fc.oneof(
      { arbitrary: fc.record({ what: fc.constant('expect' as const), key }), weight: 5 },
      { arbitrary: fc.record({ what: fc.constant('ask' as const), key }), weight: 5 },
      fc.record({ what: fc.constant('warm' as const), key }),
    );
    await fc.assert(
      fc.property(fc.array(step, { maxLength: 200, size: 'max' }), (steps) => {
        const table = new Table(new ChangeTracker(seed), 1);
        const keys = new KeyWarmer(seed);
        for (const { what, key } of steps) {
          if (what === 'expect') keys.add(table, key);
          else if (what === 'warm') keys.warm();
          else {
            expect(keys.hashOf(key)).toBe(keyHash(key, seed));
            expect(keys.slotOf(key)).toBe(keySlot(key));
          }
        }
      }),
    );
  });

  it('reads no more keys than it has room for, and only once', () => {
    const table = new Table(new ChangeTracker(seed), 1);
    const { directory } = table;
    let looks = 0;
    const { locate } = directory;
    directory.locate = (...args) => (looks++, locate.apply(directory, args));
    const keys = new KeyWarmer(seed);
    for (let i = 0; i < 2 * expectedKeysMax; i++) keys.add(table, `key:${i}`);
    keys.warm();
    expect(looks).toBe(expectedKeysMax);
    keys.warm();
    expect(looks).toBe(expectedKeysMax);
  });

  it('reads the entries of keys that share a hash tag, although their slot has several parts', () => {
    const keyspace = new Keyspace(seed);
    const [db] = keyspace.databases;
    if (db === undefined) throw new Error('no database');
    for (let i = 0; i < 1500; i++) db.put(`{tag}${i}`, 'value');
    const { entries, directory } = db.contents;
    expect(directory.isDivided(keySlot('tag'))).toBe(true);
    let reads = 0;
    entries.warm = () => reads++;
    for (const key of ['{tag}1', '{tag}700', '{tag}absent', '{tag}1400']) db.expect(key);
    keyspace.warm();
    expect(reads).toBe(3);
  });

  it('changes nothing, wherever the keys are: in no table, in entries of all kinds, in slots with several parts, after FLUSHDB', () => {
    const keyspace = new Keyspace(seed);
    const [db, other] = keyspace.databases;
    if (db === undefined || other === undefined) throw new Error('no database');
    const model = new Map<string, string>();
    const expectAll = () => {
      for (const key of [...model.keys(), 'absent', '{tag}absent']) {
        db.expect(key);
        other.expect(key);
      }
      keyspace.warm();
      for (const [key, value] of model) {
        expect(db.lookup(key)).toBe(value);
        expect(other.lookup(key)).toBeUndefined();
      }
      expect(db.lookup('absent')).toBeUndefined();
    };
    expectAll();
    const put = (key: string, value: string) => {
      db.putKeepingTtl(key, value);
      model.set(key, value);
    };
    for (let i = 0; i < 1500; i++) put(`{tag}${i}`, `value ${i}`);
    for (let i = 0; i < 12; i++) put(`key:${i}`, 'v'.repeat(i * 100));
    put('long'.repeat(200), 'v'.repeat(2000));
    expectAll();
    db.clear();
    model.clear();
    expectAll();
    for (let i = 0; i < 40; i++) put(`key:${i}`, `again ${i}`);
    expectAll();
    keyspace.swap(0, 1);
    keyspace.swap(0, 1);
    expectAll();
  });
});
