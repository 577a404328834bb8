import { describe, expect, it } from '@jest/globals';
import { ListValue } from '@kiwi/datatypes';
import type { Database } from '../database.ts';
import { keyHash } from '../entries/key-hash.ts';
import { Keyspace } from '../keyspace.ts';
import { MemoryCheckpoint } from '../testing/memory-checkpoint.ts';

/** Some keys are too long for their entries. */
const keyOf = (n: number) => `${n}`.padEnd(n % 7 === 0 ? 300 : 5, 'k');

const listAt = (db: Database, n: number) =>
  db.borrowForWrite(keyOf(n), 'list', 'untouched') as ListValue;

function setUp(count: number, size: number, element: string) {
  const keyspace = new Keyspace();
  const db = keyspace.databases[0] as Database;
  const models = Array.from({ length: count }, () => new Array<string>(size).fill(element));
  models.forEach((model, n) => {
    const list = new ListValue();
    for (const one of model) list.pushLast(one);
    db.putUntil(keyOf(n), list, n % 3 === 0 ? 1000 + n : Infinity);
  });
  keyspace.settle();
  const contents = () =>
    models.map((_, n) => {
      const elements: string[] = [];
      const list = db.lookup(keyOf(n)) as ListValue;
      list.forRange(0, list.size, (one) => elements.push(one));
      return elements;
    });
  let draws = 0;
  const below = (limit: number) => (keyHash(`${draws++}`, 1) >>> 0) % limit;
  return { keyspace, db, models, contents, below };
}

describe('packed lists that change in place', () => {
  it.each([
    [3, [0, 1, 2, 3]],
    [124, [0, 1, 2, 5, 60]],
    [20, [0, 2, 127, 128, 700, 3000]],
  ])('equal arrays through sweeps and cuts, from %i elements on', (size, lengths) => {
    const { keyspace, db, models, contents, below } = setUp(150, size, 'first');
    const before = contents();
    const cut = keyspace.beginCut();
    const { changes } = db;
    let done = 0;
    for (let step = 0; step < 10_000; step++) {
      const n = below(models.length);
      const isFirst = below(2) === 0;
      const model = models[n] as string[];
      const element = String.fromCharCode(below(256)).repeat(lengths[below(lengths.length)] ?? 0);
      const isPush = below(2) === 0;
      if (!isPush && model.length === 1) continue;
      const list = listAt(db, n);
      if (isPush) list[isFirst ? 'pushFirst' : 'pushLast'](element);
      const result = isPush ? list.size : list[isFirst ? 'popFirst' : 'popLast']();
      done++;
      const wanted = isPush
        ? model[isFirst ? 'unshift' : 'push'](element)
        : model[isFirst ? 'shift' : 'pop']();
      if (result !== wanted) throw new Error(`step ${step} gave ${result}`);
      if (step % 2000 === 0) keyspace.tidy();
      else keyspace.settle();
    }
    expect(done).toBeGreaterThan(7000);
    expect(db.changes - changes).toBe(done);
    expect(contents()).toEqual(models);
    expect(db.deadline(keyOf(3))).toBe(1003);

    const checkpoint = new MemoryCheckpoint();
    const loaded = setUp(models.length, 1, '');
    checkpoint.write(cut);
    checkpoint.loadInto(loaded.keyspace);
    expect(loaded.contents()).toEqual(before);
    checkpoint.write(keyspace.beginCut());
    checkpoint.loadInto(loaded.keyspace);
    expect(loaded.contents()).toEqual(models);
    models.forEach((_, n) => db.delete(keyOf(n)));
    expect(db.contents.entries.liveBytes).toBe(0);
  });

  it('stop moving under a steady load, and give their gaps back at rest', () => {
    const job = 'j'.repeat(60);
    const { keyspace, db, models } = setUp(600, 50, job);
    const { entries, cursor } = db.contents;
    const round = () => {
      for (const n of models.keys()) {
        listAt(db, n).pushLast(job);
        keyspace.settle();
      }
      return models.map((_, n) => [listAt(db, n).popFirst(), cursor.slab, cursor.at]);
    };
    for (let i = 0; i < 5; i++) round();
    expect(round()).toEqual(round());
    expect(entries.wastedBytes).toBeGreaterThan(100_000);
    for (let i = 0; i < 10; i++) keyspace.tidy();
    expect(entries.wastedBytes).toBeLessThanOrEqual(64 * 1024);
  });

  it('leave other types, expired keys and missing ones alone', () => {
    const { keyspace, db } = setUp(1, 5, 'job');
    db.put('text', '\x02\x03\x01a\x01b\x01c');
    keyspace.clock.nowMs = 2000;
    const found = ['text', keyOf(0), 'missing'].map((key) =>
      db.borrowForWrite(key, 'list', 'untouched'),
    );
    expect(found).toEqual([db.lookup('text'), undefined, undefined]);
  });
});
