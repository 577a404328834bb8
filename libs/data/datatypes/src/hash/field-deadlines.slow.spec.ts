import { expect, it } from '@jest/globals';
import * as fc from 'fast-check';
import { FieldDeadlines } from './field-deadlines.ts';

/** Many names make a tree. */
const field = fc.constantFrom('', ...'abcdefghijklmnopqrstuvwxyz0123456789\xff'.split(''));
const change = fc.oneof(
  fc.record({ set: field, deadlineMs: fc.integer({ min: 1, max: 12 }) }),
  fc.record({ remove: field }),
);

it('FieldDeadlines agree with a sorted list', async () => {
  await fc.assert(
    fc.property(fc.array(change, { maxLength: 150, size: 'max' }), (changes) => {
      let deadlines = new FieldDeadlines();
      const model = new Map<string, number>();
      for (const one of changes) {
        if ('set' in one) {
          deadlines.set(one.set, one.deadlineMs);
          model.set(one.set, one.deadlineMs);
        } else {
          expect(deadlines.delete(one.remove)).toBe(model.delete(one.remove));
        }
        const order = [...model].sort(([a, x], [b, y]) => x - y || (a < b ? -1 : 1));
        expect(deadlines.size).toBe(model.size);
        expect(deadlines.firstField()).toBe(order[0]?.[0]);
        expect(deadlines.firstDeadline()).toBe(order[0]?.[1] ?? Infinity);
        expect(deadlines.countUntil(6)).toBe(order.filter(([, ms]) => ms <= 6).length);
        expect(order.map(([name]) => deadlines.get(name))).toEqual(order.map(([, ms]) => ms));
        deadlines = deadlines.copy();
      }
    }),
  );
});

it('FieldDeadlines keep their order across the leaves of a tree', () => {
  const deadlines = new FieldDeadlines();
  const times = Array.from({ length: 1000 }, (_, i) => (i * 7919) % 1000);
  for (const timeMs of times) deadlines.set(`f${timeMs}`, timeMs);
  for (let i = 0; i < times.length; i++) {
    const seen = [deadlines.firstField(), deadlines.firstDeadline(), deadlines.countUntil(799)];
    expect(seen).toEqual([`f${i}`, i, Math.max(0, 800 - i)]);
    deadlines.delete(`f${i}`);
  }
});
