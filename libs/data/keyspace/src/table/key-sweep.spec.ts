import { describe, expect, it } from '@jest/globals';
import * as fc from 'fast-check';
import type { Database } from '../database.ts';
import { slotCount } from '../key-slot.ts';
import { Keyspace } from '../keyspace.ts';
import { newestRevision, revision } from '../revision.ts';
import { MemoryCheckpoint } from '../testing/memory-checkpoint.ts';
import { MovingMember } from '../testing/moving-member.ts';
import { change, operation } from '../testing/random-operations.ts';
import { KeySweep } from './key-sweep.ts';
import type { WantedKeys } from './key-sweep.ts';

const onHeap = { isExpiring: false, onHeap: true };
const large = 'x'.repeat(17_000);

function round(db: Database, wanted: WantedKeys, betweenSteps = (): unknown => null): Set<string> {
  const sweep = new KeySweep(db.contents);
  const met = new Set<string>();
  for (let passed = 0; passed <= slotCount; betweenSteps())
    passed += sweep.step(wanted, 100, (key) => met.add(key).size > 0);
  return met;
}

function expectAllOnHeap({ databases }: Keyspace): void {
  for (const db of databases.filter(({ size }) => size > 0)) {
    const met = [...round(db, onHeap)].filter((key) => db.has(key));
    expect(met.sort()).toEqual(
      [...db.keys()].filter((key) => db.sizes.heapMemoryOf(key) > 0).sort(),
    );
  }
}

describe('a round of a sweep', () => {
  it('meets exactly the keys on the heap, after any changes and after loading a checkpoint', async () => {
    const revisions = fc.constantFrom(revision.second, newestRevision);
    await fc.assert(
      fc.property(revisions, fc.array(operation, { maxLength: 12 }), (rules, steps) => {
        const keyspace = new Keyspace();
        keyspace.revision = rules;
        keyspace.databases[0]?.put('a', large);
        keyspace.databases[0]?.put('long'.repeat(100), 1);
        for (const [i, step] of steps.entries()) {
          change(keyspace, step, i);
          keyspace.settle();
          expectAllOnHeap(keyspace);
        }
        const checkpoint = new MemoryCheckpoint();
        checkpoint.write(keyspace.beginCut());
        checkpoint.loadInto(keyspace);
        expectAllOnHeap(keyspace);
      }),
      { numRuns: 25 },
    );
  });

  it('misses no key while the parts of its slot split and merge', () => {
    const { db } = new MovingMember();
    const keys = Array.from({ length: 8 }, (_, i) => `{t}large${i}`);
    for (const key of keys) db.put(key, large);
    let steps = 0;
    const growOrShrink = () => {
      steps++;
      for (let i = 0; i < 3000; i++) {
        if (steps % 4 === 0) db.delete(`{t}${i}`);
        else db.put(`{t}${i}`, i);
      }
    };
    growOrShrink();
    expect(round(db, onHeap, growOrShrink)).toEqual(new Set(keys));
  });

  it.each([null, 0])('meets the few keys with a TTL, with a budget of %s', async (budget) => {
    const member = new MovingMember(budget);
    const keys = Array.from({ length: 1000 }, (_, i) => `{${i % 3}}${i}`);
    const expiring = keys.filter((_, i) => i % 100 === 0);
    for (const key of keys) member.db.put(key, 1);
    for (const key of expiring) member.db.setDeadline(key, 5000);
    await member.restart();
    expect(round(member.db, { isExpiring: true, onHeap: false })).toEqual(new Set(expiring));
  });
});
