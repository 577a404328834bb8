import { describe, expect, it } from '@jest/globals';
import { HashValue, ListValue } from '@kiwi/datatypes';
import type { Database } from '../database.ts';
import { heldKeys } from '../held-keys.ts';
import { keySlot } from '../key-slot.ts';
import { Keyspace } from '../keyspace.ts';
import { revision } from '../revision.ts';
import type { Revision } from '../revision.ts';
import { snapshotOf } from '../testing/memory-checkpoint.ts';
import { MemoryRuns, onDisk } from '../testing/memory-runs.ts';

const keys = Array.from({ length: 1000 }, (_, i) => `key${i}`).sort(
  (a, b) => keySlot(a) - keySlot(b),
);
const first = keys[0] as string;
const last = keys.at(-1) as string;

/** Hashes, and a long list under the first key. With a budget, that list has moved. */
function filled(hasBudget: boolean, rules: Revision = revision.fourth) {
  const keyspace = new Keyspace();
  const db = keyspace.databases[0] as Database;
  keyspace.revision = rules;
  for (const key of keys) {
    const hash = new HashValue();
    hash.set('field', key);
    db.put(key, hash);
  }
  const list = new ListValue();
  for (let i = 0; i < 5000; i++) list.pushLast(String(i).padEnd(100));
  db.put(first, list);
  keyspace.revision = revision.fourth;
  if (hasBudget) keyspace.diskSettings = { ...onDisk(0), movedPerStep: 100 };
  keyspace.settle();
  return { keyspace, db };
}

async function reopened(keyspace: Keyspace): Promise<Keyspace> {
  const runs = new MemoryRuns();
  const opened = new Keyspace();
  await runs.save(keyspace);
  runs.loadInto(opened);
  return opened;
}

describe('the move to disk', () => {
  it.each([revision.second, revision.fourth])('goes in steps from revision %i', async (rules) => {
    const { keyspace, db } = filled(true, rules);
    let steps = 1;
    for (; keyspace.disk?.isMoving; steps++) {
      expect([db.isInMemory(last), db.size]).toEqual([true, keys.length]);
      expect([...heldKeys(db, keySlot(last), 0)].map(({ key }) => key)).toContain(last);
      keyspace.tidy();
    }
    // The list takes a step of its own.
    expect([steps, db.isInMemory(last)]).toEqual([11, false]);
    const opened = await reopened(keyspace);
    expect(snapshotOf(opened) === snapshotOf(filled(false).keyspace)).toBe(true);
    // Only the list has records of its own.
    expect(opened.disk?.records.statistics.storedBytes).toBeLessThan(600_000);
  });

  it('keeps a list that is renamed to a key that has not moved yet', async () => {
    const moving = filled(true);
    const plain = filled(false);
    for (const { keyspace, db } of [moving, plain]) {
      db.put(last, db.take(first) ?? '');
      keyspace.settle();
    }
    expect(snapshotOf(await reopened(moving.keyspace)) === snapshotOf(plain.keyspace)).toBe(true);
  });

  it('takes fewer keys in a step if their values are large', () => {
    const keyspace = new Keyspace();
    const db = keyspace.databases[0] as Database;
    keyspace.revision = revision.fourth;
    const some = keys.slice(0, 20);
    for (const key of some) db.put(key, HashValue.of(keys));
    keyspace.diskSettings = { ...onDisk(0), movedPerStep: 100 };
    keyspace.settle();
    expect(some.filter((key) => !db.isInMemory(key))).toEqual([first]);
  });

  it('ends although new keys keep coming', () => {
    const { keyspace, db } = filled(true);
    for (let i = 0; i < 1000; i++) {
      db.put(`new${i}`, i);
      keyspace.settle();
    }
    expect([keyspace.disk?.isMoving, db.size]).toEqual([false, 2000]);
  });
});
