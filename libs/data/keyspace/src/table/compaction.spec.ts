import { describe, expect, it } from '@jest/globals';
import { SeededRandom } from '@kiwi/kernel/testing';
import type { Database } from '../database.ts';
import { Keyspace } from '../keyspace.ts';
import { revision } from '../revision.ts';
import { changeSomeKey } from '../testing/key-history.ts';
import { drawPage, MemoryCheckpoint, snapshotOf } from '../testing/memory-checkpoint.ts';

function filled(keys: number): [Keyspace, Database] {
  const keyspace = new Keyspace();
  const db = keyspace.databases[0] as Database;
  for (let i = 0; i < keys; i++) db.putUntil(`{${i % 100}}${i}`, 'v'.repeat(100), 1000 + i);
  return [keyspace, db];
}

function arenaBytes({ contents }: Database): number {
  return contents.entries.usedBytes + contents.hashTables.usedBytes;
}

describe('compaction', () => {
  it('keeps up with writes that change the length of values', () => {
    const [keyspace, db] = filled(20_000);
    const before = arenaBytes(db);
    const random = new SeededRandom(1);
    for (let i = 0; i < 100_000; i++) {
      const number = Math.floor(random.next() * 20_000);
      db.putKeepingTtl(`{${number % 100}}${number}`, 'v'.repeat(95 + (i % 11)));
      if (i % 100 === 0) keyspace.settle();
    }
    expect(arenaBytes(db)).toBeLessThan(before * 1.4);
  });

  it('returns the memory of deleted and expired keys in the background', () => {
    const [keyspace, db] = filled(40_000);
    const before = arenaBytes(db);
    for (let i = 0; i < 40_000; i++) if (i % 5 !== 0) db.delete(`{${i % 100}}${i}`);
    keyspace.clock.appliedMs = 21_000;
    keyspace.expireDue(Infinity);
    for (let step = 0; step < 10; step++) keyspace.tidy();
    expect(arenaBytes(db)).toBeLessThan(before * 0.15);
    expect([db.size, db.lookup('{95}39995'), db.deadline('{95}39995')]).toEqual([
      3999,
      'v'.repeat(100),
      40_995,
    ]);
  });

  it('takes small steps beside light writes, and still closes the gaps', () => {
    const [keyspace, db] = filled(40_000);
    for (let i = 0; i < 40_000; i += 10) db.delete(`{${i % 100}}${i}`);
    keyspace.tidy();
    const before = arenaBytes(db);
    let steps = 0;
    for (; arenaBytes(db) > before * 0.95 && steps < 1000; steps++) {
      db.put('counter', steps);
      keyspace.tidy();
    }
    expect(steps).toBeGreaterThan(30);
    expect(steps).toBeLessThan(200);
  });

  it.each([revision.second, revision.third])(
    'changes neither the data nor what a cut in progress writes, at revision %d',
    (rules) => {
      const [tidied, plain] = [new Keyspace(1), new Keyspace(2)].map((keyspace) => {
        const random = new SeededRandom(5);
        const change = (count: number): void => {
          const db = keyspace.databases[0] as Database;
          for (let i = 0; i < count; i++) changeSomeKey(db, () => random.next(), 3000);
        };
        keyspace.revision = revision.second;
        change(5000);
        keyspace.revision = rules;
        return { keyspace, change };
      }) as [Subject, Subject];
      const checkpoint = new MemoryCheckpoint();
      for (let round = 0; round < 6; round++) {
        const expected = snapshotOf(plain.keyspace);
        const cut = tidied.keyspace.beginCut();
        const drawn: [string, Uint8Array][] = [];
        while (!cut.isDrawn) {
          for (const { change } of [tidied, plain]) change(100);
          tidied.keyspace.tidy();
          const page = drawPage(cut);
          if (page !== null) drawn.push(page);
        }
        checkpoint.commit(cut, drawn);
        const loaded = new Keyspace(3);
        loaded.revision = rules;
        checkpoint.loadInto(loaded);
        expect(snapshotOf(loaded) === expected).toBe(true);
      }
      expect(snapshotOf(tidied.keyspace) === snapshotOf(plain.keyspace)).toBe(true);
    },
  );
});

interface Subject {
  readonly keyspace: Keyspace;
  readonly change: (count: number) => void;
}
