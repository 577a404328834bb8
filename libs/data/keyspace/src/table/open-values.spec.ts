import { describe, expect, it } from '@jest/globals';
import { HashValue, JsonValue, parseJson } from '@kiwi/datatypes';
import type { ReadonlyHashValue } from '@kiwi/datatypes';
import type { Database } from '../database.ts';
import { Keyspace } from '../keyspace.ts';
import { revision } from '../revision.ts';
import { MemoryCheckpoint } from '../testing/memory-checkpoint.ts';

function hashOf(fields: number): HashValue {
  const hash = new HashValue();
  for (let i = 0; i < fields; i++) hash.set(`f${i}`, 'value');
  return hash;
}

describe('small values', () => {
  it('leave the heap when their entry ends, and return there only while they are large', () => {
    const keyspace = new Keyspace();
    const db = keyspace.databases[0] as Database;
    db.put('hash', hashOf(10));
    keyspace.settle();
    expect(db.sizes.heapMemoryOf('hash')).toBe(0);

    const hash = db.lookupForWrite('hash') as HashValue;
    expect(db.lookup('hash')).toBe(hash);
    for (let i = 0; i < 1000; i++) hash.set(`more${i}`, 'value');
    keyspace.settle();
    expect(db.sizes.heapMemoryOf('hash')).toBeGreaterThan(10_000);

    const large = db.lookupForWrite('hash') as HashValue;
    for (let i = 0; i < 1000; i++) large.delete(`more${i}`);
    keyspace.settle();
    expect(db.sizes.heapMemoryOf('hash')).toBe(0);
    expect((db.lookup('hash') as ReadonlyHashValue).size).toBe(10);
  });

  it('leave the heap within an entry that makes, opens or extends many of them', () => {
    const keyspace = new Keyspace();
    const db = keyspace.databases[0] as Database;
    const deep = () => parseJson(`${'['.repeat(120)}${']'.repeat(120)}`, Infinity);
    for (const change of [
      (key: string) => db.put(key, new JsonValue(deep())),
      (key: string) => (db.lookupForWrite(key) as JsonValue).setRoot(null),
      (key: string) => (db.lookupForWrite(key) as JsonValue).setRoot(deep()),
      (key: string) => db.lookupForWrite(key),
    ]) {
      for (let i = 0; i < 1000; i++) {
        change(`{k}${i}`);
        keyspace.makeRoom();
      }
      expect(keyspace.heapBytes).toBeLessThan(3 * 2 ** 20);
      keyspace.settle();
    }
  });

  it('change in place if they are borrowed, but not for a cut', () => {
    const keyspace = new Keyspace();
    const db = keyspace.databases[0] as Database;
    const hash = hashOf(3);
    const long = 'x'.repeat(200);
    hash.set(long, long);
    hash.set('last', 'f1');
    db.put('hash', hash);
    const fields = (of: Keyspace) => [...(of.databases[0]?.lookup('hash') as HashValue).entries()];
    const before = fields(keyspace);
    const cut = keyspace.beginCut();
    const borrowed = db.borrowForWrite('hash', 'hash', 'untouched') as HashValue;
    borrowed.set('f1', 'other');
    borrowed.set(long, 'y'.repeat(200));
    borrowed.set('last', 'f2');
    borrowed.set('f2', 'longer');
    expect(db.sizes.heapMemoryOf('hash')).toBe(0);
    const values = fields(keyspace).map(([, value]) => value);
    expect(values).toEqual(['value', 'other', 'longer', 'y'.repeat(200), 'f2']);
    const checkpoint = new MemoryCheckpoint();
    checkpoint.write(cut);
    checkpoint.loadInto(keyspace);
    expect(fields(keyspace)).toEqual(before);
  });

  it('that an earlier revision has left on the heap are packed in the background', () => {
    const keyspace = new Keyspace();
    const db = keyspace.databases[0] as Database;
    keyspace.revision = revision.second;
    const keys = Array.from({ length: 3000 }, (_, i) => `{${i % 3}}${i}`);
    keys.forEach((key, i) => db.put(key, i % 2 === 0 ? hashOf(3) : 'v'.repeat(2000)));
    const onHeap = () => keys.filter((key) => db.sizes.heapMemoryOf(key) > 0).length;
    keyspace.tidy();
    expect(onHeap()).toBe(3000);
    keyspace.revision = revision.third;
    keyspace.tidy();
    expect(onHeap()).toBeGreaterThan(1000);
    for (let step = 0; step < 3; step++) keyspace.tidy();
    expect(onHeap()).toBe(0);
  });
});
