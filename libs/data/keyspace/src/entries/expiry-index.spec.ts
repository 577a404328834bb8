import { describe, expect, it } from '@jest/globals';
import { HashValue } from '@kiwi/datatypes';
import * as fc from 'fast-check';
import type { Database } from '../database.ts';
import { Keyspace } from '../keyspace.ts';

const step = fc.record({
  key: fc.nat(99).map((n) => (n % 10 === 0 ? `${'k'.repeat(300)}${n}` : `k${n}`)),
  what: fc.constantFrom('key', 'key', 'field', 'resize', 'delete'),
  deadlineMs: fc.option(fc.integer({ min: 1, max: 20 }), { freq: 4 }),
});

describe('the order of expiry', () => {
  it('is by deadline, then keys before fields, then by key, after any changes', async () => {
    await fc.assert(
      fc.property(fc.array(step, { maxLength: 300, size: 'max' }), (steps) => {
        const keyspace = new Keyspace();
        const db = keyspace.databases[0] as Database;
        const model = new Map<string, { key: number; field: number }>();
        steps.forEach(({ key, what, deadlineMs }, i) => {
          if (!db.has(key)) db.put(key, new HashValue());
          const hash = db.lookupForWrite(key) as HashValue;
          for (const field of ['due', 'other']) if (!hash.has(field)) hash.set(field, '');
          const times = model.get(key) ?? { key: Infinity, field: Infinity };
          model.set(key, times);
          if (what === 'resize') hash.set('other', 'x'.repeat(i));
          else if (what === 'delete') [db, model].forEach((keys) => keys.delete(key));
          else times[what] = deadlineMs ?? Infinity;
          if (what === 'key') db.setDeadline(key, times.key);
          if (what === 'field') {
            if (deadlineMs === null) hash.clearDeadline('due');
            else hash.setDeadline('due', deadlineMs);
            db.fieldDeadlinesChanged(key);
          }
          if (i % 3 === 0) keyspace.settle();
        });
        const expected = [...model]
          .flatMap(([key, { key: keyMs, field }]) => [
            ...(keyMs < Infinity ? [{ ms: keyMs, isField: 0, key }] : []),
            ...(field < keyMs ? [{ ms: field, isField: 1, key }] : []),
          ])
          .sort((a, b) => a.ms - b.ms || a.isField - b.isField || (a.key < b.key ? -1 : 1))
          .map(({ isField, key }) => `${isField === 1 ? 'hexpired' : 'expired'} ${key}`);
        expect(db.expiring).toBe([...model.values()].filter(({ key }) => key < Infinity).length);
        const events: string[] = [];
        keyspace.listenToKeyEvents({
          keyEvent: (_, event, __, key) => events.push(`${event} ${key}`),
        });
        keyspace.clock.appliedMs = keyspace.clock.nowMs = 20;
        keyspace.expireDue(Infinity);
        expect(events).toEqual(expected);
        expect(keyspace.nextDeadline()).toBeNull();
      }),
    );
  });
});

it('the average TTL follows every change of a deadline', () => {
  const db = new Keyspace(1).databases[0] as Database;
  const steps = [
    () => db.putUntil('a', 1, 1000),
    () => db.putUntil('b', 1, 3000),
    () => db.setDeadline('b', 5000),
    () => db.delete('b'),
    () => db.clearDeadline('a'),
  ];
  const averages = steps.map((step) => {
    step();
    return db.averageTimeToLive();
  });
  expect(averages).toEqual([1000, 2000, 3000, 1000, 0]);
});
