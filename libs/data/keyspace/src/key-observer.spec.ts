import { expect, it } from '@jest/globals';
import type { KeyObserver } from './key-observer.ts';
import { Keyspace } from './keyspace.ts';

it('tells every observer, although an earlier one removes itself', () => {
  const keyspace = new Keyspace();
  const heard: number[] = [];
  const leaving: KeyObserver = { databasesSwapped: () => keyspace.removeKeyObserver(leaving) };
  keyspace.addKeyObserver(leaving);
  keyspace.addKeyObserver({ databasesSwapped: (a, b) => heard.push(a, b) });
  keyspace.swap(0, 1);
  expect(heard).toEqual([0, 1]);
});
