import * as fc from 'fast-check';
import type { Database } from '../database.ts';
import type { Keyspace } from '../keyspace.ts';
import { changeRange, isRangeChange, rangeChanges } from './range-changes.ts';
import type { RangeChange } from './range-changes.ts';

const keys = ['a', 'b', '{t}c', '{t}d', '{t}e', ''];

/** A change of the data, or a step of a checkpoint. */
export type Operation =
  | { readonly name: 'put' | 'delete'; readonly db: number; readonly key: string }
  | { readonly name: 'text'; readonly db: number; readonly key: string; readonly length: number }
  | { readonly name: 'deadline'; readonly db: number; readonly key: string; readonly ms: number }
  | (RangeChange & { readonly db: number })
  | {
      readonly name: 'rename' | 'copy';
      readonly db: number;
      readonly key: string;
      readonly toDb: number;
      readonly to: string;
    }
  | { readonly name: 'swap'; readonly db: number; readonly toDb: number }
  | {
      readonly name: 'clear' | 'draw' | 'begin' | 'end' | 'abandon' | 'expire';
      readonly db: number;
    }
  | { readonly name: 'mark'; readonly db: number; readonly page: number };

const key = fc.constantFrom(...keys);
const db = fc.nat(2);
const range = { from: fc.nat(1500), count: fc.constantFrom(1, 3, 600, 1500) };
export const operation: fc.Arbitrary<Operation> = fc.oneof(
  fc.record({ name: fc.constantFrom('put' as const, 'delete' as const), db, key }),
  fc.record({ name: fc.constant('deadline' as const), db, key, ms: fc.nat(40) }),
  {
    arbitrary: fc.record({
      name: fc.constantFrom(...rangeChanges),
      db,
      key,
      ...range,
    }),
    weight: 7,
  },
  {
    arbitrary: fc.record({
      name: fc.constantFrom('rename' as const, 'copy' as const),
      db,
      key,
      toDb: db,
      to: key,
    }),
    weight: 2,
  },
  fc.record({ name: fc.constant('swap' as const), db, toDb: db }),
  {
    arbitrary: fc.record({
      name: fc.constantFrom(
        ...([
          'draw',
          'draw',
          'draw',
          'begin',
          'begin',
          'end',
          'abandon',
          'expire',
          'clear',
        ] as const),
      ),
      db,
    }),
    weight: 4,
  },
  fc.record({ name: fc.constant('mark' as const), db, page: fc.nat(1000) }),
);

/** Operations that rarely change more than the bytes of a value. */
export const smallOperation: fc.Arbitrary<Operation> = fc.oneof(
  {
    arbitrary: fc.record({
      name: fc.constant('text' as const),
      db: fc.nat(1),
      key,
      length: fc.constantFrom(5, 5, 5, 40),
    }),
    weight: 8,
  },
  {
    arbitrary: fc.record({ name: fc.constant('put' as const), db: fc.nat(1), key }),
    weight: 4,
  },
  {
    arbitrary: fc.record({
      name: fc.constantFrom('delete' as const, 'copy' as const),
      db: fc.nat(1),
      key,
      toDb: fc.nat(1),
      to: key,
    }),
    weight: 1,
  },
  fc.record({ name: fc.constant('deadline' as const), db: fc.nat(1), key, ms: fc.nat(40) }),
  {
    arbitrary: fc.record({
      name: fc.constantFrom('begin' as const, 'draw' as const, 'end' as const, 'abandon' as const),
      db: fc.nat(1),
    }),
    weight: 5,
  },
);

/** Runs an operation that changes data. */
export function change(keyspace: Keyspace, step: Operation, i: number): void {
  const { clock } = keyspace;
  const at = (index: number): Database => keyspace.databases[index] as Database;
  const target = at(step.db);
  clock.nowMs = clock.appliedMs = i;
  if (isRangeChange(step)) return changeRange(target, step, i);
  switch (step.name) {
    case 'put':
      return target.putKeepingTtl(step.key, i);
    case 'text':
      return target.put(step.key, String(i).padEnd(step.length, '.'));
    case 'delete':
      target.delete(step.key);
      return;
    case 'deadline':
      if (step.ms === 0) target.clearDeadline(step.key);
      else target.setDeadline(step.key, i + step.ms);
      return;
    case 'rename': {
      const value = target.take(step.key);
      if (value !== undefined) at(step.toDb).putKeepingTtl(step.to, value);
      return;
    }
    case 'copy': {
      const value = target.lookup(step.key);
      const copy = typeof value === 'object' ? value.clone() : value;
      if (copy !== undefined) at(step.toDb).putKeepingTtl(step.to, copy);
      return;
    }
    case 'swap':
      return keyspace.swap(step.db, step.toDb);
    case 'clear':
      return target.clear();
    case 'expire':
      keyspace.expireDue(3);
      return;
    default:
  }
}
