import { describe, expect, it } from '@jest/globals';
import { SetValue, StreamValue } from '@kiwi/datatypes';
import { Keyspace } from './keyspace.ts';
import type { Database } from './database.ts';

function filled(...members: readonly string[]): SetValue {
  const set = new SetValue();
  for (const member of members) set.add(member);
  return set;
}

describe('ChangeCounter', () => {
  const db = new Keyspace().databases[0] as Database;

  function changesOf(command: () => void): number {
    const before = db.changes;
    command();
    return db.changes - before;
  }

  it('counts each element that a command adds or removes', () => {
    expect(changesOf(() => db.putKeepingTtl('s', filled('a', 'b', 'c')))).toBe(3);
    const set = () => db.lookupForWrite('s') as SetValue;
    expect(changesOf(() => set().add('d'))).toBe(1);
    expect(
      changesOf(() => {
        const changed = set();
        changed.delete('a');
        changed.delete('b');
      }),
    ).toBe(2);
  });

  it('counts one for a collection that changes without a new element', () => {
    expect(changesOf(() => db.lookupForWrite('s'))).toBe(1);
    expect(changesOf(() => db.putKeepingTtl('stream', new StreamValue()))).toBe(1);
  });

  it('does not count the deletion of an emptied collection', () => {
    db.putKeepingTtl('last', filled('a'));
    expect(
      changesOf(() => {
        (db.lookupForWrite('last') as SetValue).delete('a');
        db.delete('last');
      }),
    ).toBe(1);
    expect(changesOf(() => db.delete('s'))).toBe(1);
  });

  it('counts one for a value that moves or is stored as a whole', () => {
    expect(changesOf(() => db.put('whole', filled('a', 'b')))).toBe(1);
    expect(changesOf(() => db.put('moved', db.take('whole') ?? ''))).toBe(1);
  });

  it('does not count a value of a type that the caller cannot change', () => {
    expect(changesOf(() => db.lookupForWrite('moved', 'hash'))).toBe(0);
  });
});
