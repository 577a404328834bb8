import { describe, expect, it } from '@jest/globals';
import {
  HashValue,
  IndexedHash,
  JsonValue,
  ListValue,
  SetValue,
  SortedSetValue,
  StreamValue,
} from '@kiwi/datatypes';
import type { Database } from '../database.ts';
import { keySlot } from '../key-slot.ts';
import { everySlot, MovingMember } from '../testing/moving-member.ts';
import { dropSlots } from './drop-slots.ts';
import { measureSlots, prefetchSlots } from './measure-slots.ts';
import { slotPieces } from './slot-pieces.ts';
import { stagePiece } from './stage-piece.ts';

const slotOf = (key: string) => ({ first: keySlot(key), last: keySlot(key) });
const numbers = (length: number) => Array.from({ length }, (_, i) => i);

function memberWith(fill: (db: Database) => void, budget: number | null = null): MovingMember {
  const member = new MovingMember(budget);
  fill(member.db);
  member.keyspace.settle();
  return member;
}

/** Copies all slots, and expects the same content. */
function copy(source: MovingMember, pieceBytes?: number, target = new MovingMember()): string[] {
  const pieces = [...slotPieces(source.keyspace, everySlot, pieceBytes)];
  for (const piece of pieces) {
    stagePiece(target.keyspace, piece);
    target.keyspace.settle();
  }
  expect(target.content().join('\n') === source.content().join('\n')).toBe(true);
  return pieces;
}

describe('the pieces of slots', () => {
  it('stay small, however long a key, a string, an element or a document is', () => {
    const long = 'x'.repeat(700_000);
    const source = memberWith((db) => {
      const list = new ListValue();
      for (const element of [long, 'short', long]) list.pushLast(element);
      db.putUntil(long, list, 5000);
      db.put('string', long);
      db.put(`${long}!`, 7);
      db.put('hash', HashValue.of([long, long, 'a', 'b']));
      db.put('json', JsonValue.parse(JSON.stringify({ long, numbers: numbers(50_000) })));
    });
    expect(Math.max(...copy(source).map(({ length }) => length))).toBeLessThan(300_000);
  });

  it('leave a key alone that has the name which the spool would take', () => {
    const source = memberWith((db) => db.put('spool:0', 'x'.repeat(40_000)));
    source.db.put('{spool:0}small', 1);
    expect(copy(source, 1000).length).toBeGreaterThan(30);
  });

  it('keep the order and the peaks that a history has left', () => {
    const source = memberWith((db) => {
      const hash = new HashValue();
      const set = new SetValue();
      const scores = new SortedSetValue();
      for (const i of numbers(3000)) hash.set(`f${i}`, 'v');
      for (const i of numbers(2100)) hash.delete(`f${i}`);
      for (const member of ['word', ...numbers(300).toReversed()]) set.add(String(member));
      set.delete('word');
      for (const i of numbers(300)) scores.set(`m${i}`, [-0, Infinity, 0.1][i % 3] as number);
      scores.removeRange(5, 100);
      for (const value of [hash, set, scores]) db.put(value.type, value);
    });
    copy(source, 100);
    const target = new MovingMember(0);
    copy(source, 4000, target);
    expect(target.db.lookup('hash')).toBeInstanceOf(IndexedHash);
    copy(target, 4000);
  });

  it('carry empty streams, released entries, and the records of producers in their order', () => {
    const source = memberWith((db) => {
      const stream = new StreamValue();
      const group = stream.createGroup('g', { ms: 0, seq: 0 }, 0);
      stream.createGroup('destroyed', { ms: 0, seq: 0 }, null);
      stream.destroyGroup('destroyed');
      for (const i of numbers(600)) {
        const id = { ms: i + 1, seq: 2n ** 60n };
        stream.append(id, ['f', 'v'], 0);
        stream.deliver(group, group.createConsumer(`c${i}`, i), id, i);
        if (i % 7 === 0) group.release(id, 3);
        stream.producersOrNew().record(`p${i % 9}`, `m${i}`, { ms: 1000 - i, seq: 0 });
      }
      db.put('stream', stream);
      db.put('empty', new StreamValue());
    });
    copy(source, 100);
    copy(source, 100, new MovingMember(0));
  });

  const large = {
    list: (list = new ListValue()) => [list, (text: string) => list.pushLast(text)] as const,
    hash: (hash = new HashValue()) =>
      [hash, (text: string) => hash.set(text.trim(), text)] as const,
    set: (set = new SetValue()) => [set, (text: string) => set.add(text)] as const,
    stream: (stream = new StreamValue()) =>
      [
        stream,
        (text: string) => stream.append({ ms: Number(text) + 1, seq: 0 }, ['f', text], 0),
      ] as const,
  };

  it.each(['list', 'hash', 'set', 'stream'] as const)(
    'carry a %s between disks without holding it in memory',
    (type) => {
      const [value, add] = large[type]();
      for (const i of numbers(3000)) add(String(i).padEnd(1000));
      const source = memberWith((db) => db.put('large', value), 0);
      const target = new MovingMember(0);
      for (const piece of slotPieces(source.keyspace, everySlot)) {
        stagePiece(target.keyspace, piece);
        for (const { keyspace } of [source, target]) {
          keyspace.settle();
          expect(keyspace.heapBytes).toBeLessThan(1_500_000);
        }
      }
      expect(target.db.lookupLength('large', type)).toBe(3000);
    },
  );

  it('cover only their range, and neither unmoved databases nor feeds', () => {
    const source = new MovingMember();
    for (const db of source.keyspace.allDatabases) for (const key of ['a', 'b']) db.put(key, 1);
    source.keyspace.moving.unmovedDatabases = [1];
    const { keyspace } = new MovingMember();
    for (const piece of slotPieces(source.keyspace, slotOf('a'))) stagePiece(keyspace, piece);
    expect(keyspace.allDatabases.map(({ size }) => size).join('')).toBe('10111111111111110');
    expect(dropSlots(source.keyspace, slotOf('a'))).toBe(true);
    const left = source.keyspace.allDatabases.map((db) => [...db.keys()].sort().join(''));
    expect(left).toEqual(['b', 'ab', ...Array<string>(14).fill('b'), 'ab']);
  });

  it('end with an error if their slots change', () => {
    const source = memberWith((db) => db.put('a', 'x'.repeat(20_000)));
    const pieces = slotPieces(source.keyspace, everySlot, 1000);
    pieces.next();
    source.keyspace.flushAll();
    expect(() => pieces.next()).toThrow('Slot 15495 has changed');
  });

  it('end with an error if a value shrinks', () => {
    const source = memberWith((db) => db.put('a', HashValue.of(numbers(600).map(String))));
    const pieces = slotPieces(source.keyspace, everySlot, 1000);
    pieces.next();
    (source.db.lookupForWrite('a') as HashValue).delete('598');
    expect(() => [...pieces]).toThrow('has changed while');
  });

  it('are refused if they are malformed or out of turn', () => {
    const source = memberWith((db) => db.put('a', HashValue.of(numbers(600).map(String))));
    const [whole = ''] = copy(source);
    const [, later = ''] = copy(source, 1000);
    const [first = '', , third = ''] = copy(
      memberWith((db) => db.put('a', 'x'.repeat(9e4))),
      1000,
    );
    const { keyspace } = new MovingMember();
    stagePiece(keyspace, first);
    const unknownType = `${whole.slice(0, 8)}\x3f`;
    for (const piece of ['', 'nonsense', whole.slice(0, -1), unknownType, later, third]) {
      expect(() => stagePiece(keyspace, piece)).toThrow('A piece of moving slots is malformed');
    }
  });
});

describe('staging and dropping', () => {
  it('tell nobody, and count no lookup and no expiry', () => {
    const source = memberWith((db) => {
      db.putUntil('overdue', 'x'.repeat(30_000), 5);
      db.put('hash', HashValue.of(numbers(600).map(String)));
      db.put('small', 1);
    });
    const target = memberWith((db) => db.putUntil('small', 'stale', 5));
    const { keyspace, db } = target;
    const heard: unknown[] = [];
    const hear = (...facts: unknown[]) => void heard.push(facts);
    keyspace.clock.nowMs = keyspace.clock.appliedMs = 10;
    keyspace.addKeyObserver({ keyChanged: hear, keyWillExpire: hear, keyExpired: hear });
    keyspace.listenToKeyEvents({ keyEvent: hear });
    keyspace.lookups.weight = 1;
    copy(source, 1000, target);
    expect(dropSlots(keyspace, everySlot)).toBe(true);
    expect([heard, db.size, db.expiryCounts.keys]).toEqual([[], 0, 0]);
    expect(keyspace.lookups).toMatchObject({ hits: 0, misses: 0 });
  });

  it('tell `keyMoved` of each piece of a key that arrives, and of each key that leaves', () => {
    const source = memberWith((db) => {
      db.put('hash', HashValue.of(numbers(600).map(String)));
      db.put('small', 1);
    });
    const target = memberWith(() => undefined);
    const moved: string[] = [];
    target.keyspace.addKeyObserver({ keyMoved: (db, key) => void moved.push(`${db} ${key}`) });
    copy(source, 1000, target);
    expect(moved.filter((one) => one === '0 hash').length).toBeGreaterThan(1);
    expect(moved.splice(0)).toContain('0 small');
    dropSlots(target.keyspace, everySlot);
    expect(moved.sort()).toEqual(['0 hash', '0 small']);
  });

  it('drop the same share of a large slot in memory and on disk', () => {
    const members = [null, 0].map((budget) =>
      memberWith(
        (db) => numbers(2500).forEach((i) => db.put(`{t}${budget === null ? i : 2499 - i}`, 1)),
        budget,
      ),
    );
    for (const { keyspace } of members) expect(dropSlots(keyspace, everySlot)).toBe(false);
    const [inMemory, onDisk] = members.map((member) => member.content());
    expect(inMemory).toHaveLength(452);
    expect(onDisk).toEqual(inMemory);
    for (const { keyspace } of members) expect(dropSlots(keyspace, everySlot)).toBe(true);
  });
});

describe.each([null, 0])('the measure of slots, with the budget %p', (budget) => {
  it('ends before the slot that exceeds a limit, but takes at least one', async () => {
    // Their slots are 3300, 7365 and 15495.
    const member = memberWith(
      (db) => ['b', 'c', 'a'].forEach((key) => db.put(key, 'x'.repeat(50_000))),
      budget,
    );
    await member.restart();
    await prefetchSlots(member.keyspace, everySlot);
    const measure = (first: number, keysMax: number, bytesMax: number) =>
      measureSlots(member.keyspace, first, 16_000, { keysMax, bytesMax });
    expect(measure(0, 2, 1e6)).toMatchObject({ last: 15_494, keys: 2 });
    expect(measure(0, 9, 60_000)).toMatchObject({ last: 7364, keys: 1 });
    expect(measure(3300, 0, 0)).toMatchObject({ last: 3300, keys: 1 });
    expect(measure(0, 9, 1e6).last).toBe(16_000);
    expect(measure(0, 9, 1e6).bytes / 150_000).toBeCloseTo(1, 1);
  });
});

it('prefetches the slots that a move with so many keys can take, and no more', async () => {
  const member = memberWith(
    (db) => numbers(3000).forEach((i) => db.put(`k${i}`, 'x'.repeat(99))),
    0,
  );
  await member.restart();
  const { keyspace } = member;
  const readsOf = (keysMax: number): number => {
    const blocking = () => keyspace.disk?.records.statistics.blockingReads ?? 0;
    const before = blocking();
    measureSlots(keyspace, 0, everySlot.last, { keysMax, bytesMax: Infinity });
    return blocking() - before;
  };
  await prefetchSlots(keyspace, everySlot, 300);
  expect(readsOf(300)).toBe(0);
  expect(readsOf(3000)).toBeGreaterThan(0);
});
