import { createHash } from 'node:crypto';
import { describe, expect, it } from '@jest/globals';
import { SeededRandom } from '@kiwi/kernel/testing';
import type { Database } from '../database.ts';
import { keySlot } from '../key-slot.ts';
import { Keyspace } from '../keyspace.ts';
import { revision } from '../revision.ts';
import type { Revision } from '../revision.ts';
import { changeSomeKey } from '../testing/key-history.ts';
import { MemoryCheckpoint, snapshotOf } from '../testing/memory-checkpoint.ts';

function keyspaceOf(rules: Revision, seed = 1): [Keyspace, Database] {
  const keyspace = new Keyspace(seed);
  keyspace.revision = rules;
  return [keyspace, keyspace.databases[0] as Database];
}

function randomOf(seed: number): () => number {
  const random = new SeededRandom(seed);
  return () => random.next();
}

it.each([revision.second, revision.third])(
  'at revision %i, a prefix only leaves out keys, and changes no page of a scan',
  (rules) => {
    const [, db] = keyspaceOf(rules);
    for (let i = 0; i < 3000; i++) {
      const tag = ['', `{${i % 40}}`, '{large}'][i % 3] as string;
      db.put(`${i}${tag}${i % 7 === 0 ? 'long'.repeat(70) : ''}`, '0');
    }
    // The value of the key 12 follows it in memory, and must not complete the prefix 120.
    for (const prefix of ['', '1', '120', '21long']) {
      const found: string[] = [];
      const begins = (key: string) => key.startsWith(prefix);
      let cursor = 0;
      do {
        const { next, keys } = db.scan(cursor, 505);
        expect(db.scan(cursor, 505, prefix)).toEqual({ next, keys: keys.filter(begins) });
        found.push(...keys);
        cursor = next;
      } while (cursor !== 0);
      expect(found).toEqual([...db.keys()]);
    }
  },
);

describe('before the third revision', () => {
  it('keys stay in the order of writing, unless a value of equal length replaces theirs', () => {
    const [, db] = keyspaceOf(revision.second);
    for (const name of ['a', 'b', 'c', 'd']) db.put(`{t}${name}`, name);
    db.put('{t}b', 'B');
    db.put('{t}a', 'longer');
    db.delete('{t}c');
    db.put('{t}c', 'again');
    expect([...db.keys()]).toEqual(['{t}b', '{t}d', '{t}a', '{t}c']);
  });

  it('a long history with restarts shows the orders and sizes that the last release showed', () => {
    const [keyspace, db] = keyspaceOf(revision.first);
    const checkpoint = new MemoryCheckpoint();
    const random = randomOf(7);
    const seen = createHash('sha1');
    for (let round = 0; round < 40; round++) {
      for (let i = 0; i < 1000; i++) changeSomeKey(db, random, 4000);
      if (round % 10 === 9) for (const key of [...db.keys()]) if (random() < 0.9) db.delete(key);
      keyspace.tidy();
      checkpoint.write(keyspace.beginCut());
      if (round % 4 === 0) checkpoint.loadInto(keyspace);
      const sizes = [...db.keys()].map((key) => db.sizes.memoryOf(key, revision.first));
      seen.update(JSON.stringify([db.scan(0, 700), db.randomKey(random), [...db.keys()], sizes]));
    }
    expect(seen.digest('hex')).toBe('99aecc21b1f11afb974305783a9ea01310a9a242');
  });
});

describe('from the third revision on', () => {
  it('everything that commands see follows from the content, whatever came before', () => {
    const [one, db] = keyspaceOf(revision.second);
    const random = randomOf(1);
    for (let i = 0; i < 10_000; i++) changeSomeKey(db, random, 3000);
    one.revision = revision.third;
    const [other, copy] = keyspaceOf(revision.third, 99);
    for (const key of [...db.keys()].reverse()) {
      const value = db.peek(key) ?? '';
      const deadlineMs = db.deadline(key) ?? Infinity;
      copy.putUntil(key, typeof value === 'object' ? value.clone() : value, deadlineMs);
    }
    other.settle();
    const view = (of: Database) => {
      const draws = randomOf(2);
      const drawn = Array.from({ length: 20 }, () => of.randomKey(draws));
      return [
        of.scan(0, 10),
        of.scan(0, 700),
        drawn,
        [...of.keys()].map((k) => of.sizes.memoryOf(k)),
      ];
    };
    expect(view(copy)).toEqual(view(db));
    expect(snapshotOf(other)).toBe(snapshotOf(one));
  });

  it('a scan divides a large slot, and returns each lasting key once while the slot changes', () => {
    const [, db] = keyspaceOf(revision.third);
    const lasting = Array.from({ length: 3000 }, (_, i) => `{tag}${i}`);
    for (const key of lasting) db.put(key, 1);
    const found: string[] = [];
    let pages = 0;
    for (let cursor = keySlot('tag'); cursor !== 0; pages++) {
      const { next, keys } = db.scan(cursor, 10);
      expect(keys.length).toBeLessThan(520);
      found.push(...keys.filter((key) => !key.includes('new')));
      for (let i = 0; i < 200; i++) db.put(`{tag}new${pages}.${i}`, 1);
      cursor = next;
    }
    expect(found.sort()).toEqual(lasting.sort());
    expect(db.scan(2 ** 46, 10)).toEqual({ next: 0, keys: [] });
  });

  it('random keys of a large slot are spread over all of it', () => {
    const [, db] = keyspaceOf(revision.third);
    for (let i = 0; i < 1100; i++) db.put(`{tag}${i}`, 1);
    const random = randomOf(3);
    const drawn = new Set(Array.from({ length: 1100 }, () => db.randomKey(random)));
    // Uniform draws would find 695.
    expect(drawn.size).toBeGreaterThan(660);
  });
});
