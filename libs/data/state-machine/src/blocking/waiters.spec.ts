import { beforeEach, describe, expect, it } from '@jest/globals';
import { Keyspace } from '@kiwi/keyspace';
import type { Database } from '@kiwi/keyspace';
import { Waiters } from './waiters.ts';
import type { StoredWaiter } from './waiters.ts';

const run = { node: 1, incarnation: 5 };

describe('waiting commands', () => {
  let keyspace: Keyspace;
  let waiters: Waiters;
  let lastId: number;
  beforeEach(() => {
    keyspace = new Keyspace();
    waiters = new Waiters(keyspace);
    lastId = 0;
  });
  const db = (index: number) => keyspace.databases[index] as Database;
  const waitFor = (...keys: readonly string[]) => {
    const stored: StoredWaiter = {
      ...run,
      id: ++lastId,
      db: 0,
      keys,
      args: ['BLPOP', ...keys, '0'],
    };
    return waiters.add(stored);
  };
  /** The keys in the order in which they are served. */
  const served = (of: Waiters): string[] => {
    const keys: string[] = [];
    for (let ready = of.takeReady(); ready !== undefined; ready = of.takeReady())
      keys.push(ready.key);
    return keys;
  };

  it('are served by key in order of change, and for each key in order of arrival', () => {
    const first = waitFor('a', 'b');
    const second = waitFor('b');
    db(0).putKeepingTtl('b', 'v');
    db(0).putKeepingTtl('other', 'v');
    db(0).putKeepingTtl('a', 'v');
    expect(served(waiters)).toEqual(['b', 'a']);
    expect([...(waiters.waitingFor({ db: 0, key: 'b' })?.all ?? [])]).toEqual([first, second]);
  });

  it('keep their order through a checkpoint', () => {
    waitFor('a');
    waitFor('b', 'a');
    const restored = new Waiters(keyspace);
    restored.replaceWith(waiters.list());
    expect(restored.list()).toEqual(waiters.list());
    const ids = (of: Waiters) =>
      Array.from(of.waitingFor({ db: 0, key: 'a' })?.all ?? [], ({ id }) => id);
    expect(ids(restored)).toEqual(ids(waiters));
  });

  it('are served in the same order after SWAPDB, with or without a checkpoint in between', () => {
    const before = waitFor('b');
    waitFor('a');
    waitFor('b');
    waiters.remove(before);
    const restored = new Waiters(keyspace);
    restored.replaceWith(waiters.list());
    for (const key of ['a', 'b']) db(1).putKeepingTtl(key, 'v');
    keyspace.swap(0, 1);
    expect(served(waiters)).toEqual(['a', 'b']);
    expect(served(restored)).toEqual(['a', 'b']);
  });
});
