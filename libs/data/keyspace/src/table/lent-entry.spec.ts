import { describe, expect, it } from '@jest/globals';
import { HashValue } from '@kiwi/datatypes';
import type { Database } from '../database.ts';
import { Keyspace } from '../keyspace.ts';
import { onDisk } from '../testing/memory-runs.ts';

function setUp() {
  const keyspace = new Keyspace();
  const db = keyspace.databases[0] as Database;
  for (const key of ['other', 'key']) db.put(key, HashValue.of(['name', key]));
  keyspace.settle();
  const open = (key = 'key') => db.borrowForWrite(key, 'hash', 'untouched') as HashValue;
  const stored = (field: string) => (db.peek('key') as HashValue).get(field);
  return { keyspace, db, open, stored, hash: db.borrow('key') as HashValue };
}

describe('a borrowed collection', () => {
  it('is the same object for reading and writing, also after it has outgrown its entry', () => {
    const { hash, open } = setUp();
    expect(open() === hash).toBe(true);
    for (let i = 0; i < 200; i++) hash.set(`f${i}`, 'value');
    expect(open() === hash).toBe(true);
  });

  it('shows each change to later lookups, and none to earlier ones', () => {
    const { db, open, stored } = setUp();
    const hash = open();
    const copy = db.lookup('key') as HashValue;
    hash.set('name', 'new');
    expect([copy.get('name'), stored('name')]).toEqual(['key', 'new']);
  });

  it('follows its entry', () => {
    const { db, open, stored } = setUp();
    const hash = open();
    db.setDeadline('key', 1000);
    hash.set('name', 'new');
    expect(stored('name')).toBe('new');
  });

  it.each<[string, (db: Database, keyspace: Keyspace) => unknown]>([
    ['deleted', (db) => db.delete('key')],
    ['overwritten', (db) => db.put('key', 'x'.repeat(12))],
    ['flushed', (db) => db.clear()],
    ['moved to disk', (_, keyspace) => (keyspace.diskSettings = onDisk(0))],
  ])('keeps its elements when its key is %s', (_, change) => {
    const { keyspace, db, hash } = setUp();
    change(db, keyspace);
    keyspace.tidy();
    db.put('new', 'x'.repeat(100));
    expect([...hash.entries()]).toEqual([['name', 'key']]);
  });

  it('throws when it is used after another key was borrowed', () => {
    const { db, hash } = setUp();
    db.borrow('other');
    expect(hash.size).toBe(1);
    expect(() => hash.get('name')).toThrow('after its loan');
  });

  it('throws at a change that no checkpoint would notice', () => {
    const { keyspace, hash, open, stored } = setUp();
    expect(() => hash.set('name', 'new')).toThrow('only for reading');
    open();
    keyspace.settle();
    expect(() => hash.delete('name')).toThrow('only for reading');
    expect(() => hash.setDeadline('name', 1)).toThrow('only for reading');
    expect(stored('name')).toBe('key');
  });

  it('tells the cache of data on disk of its growth', () => {
    const { keyspace, db, open } = setUp();
    keyspace.diskSettings = onDisk(2 ** 26);
    const keys = Array.from({ length: 1500 }, (_, i) => `{k}${i}`);
    keyspace.settle();
    for (const key of keys) db.put(key, HashValue.of(['name', '']));
    keyspace.settle();
    expect(keyspace.disk?.isWriteDue).toBe(false);
    for (const key of keys) open(key).set('name', 'x'.repeat(8000));
    expect(keyspace.disk?.isWriteDue).toBe(true);
  });
});
