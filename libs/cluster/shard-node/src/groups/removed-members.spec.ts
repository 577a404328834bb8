import { expect, it } from '@jest/globals';
import { removedOf } from './removed-members.ts';

const removedAmong = (present: number[], removed: number[]) =>
  removedOf({
    members: present.map((id) => ({ id: String(id), address: '', role: 'voter' })),
    outgoing: [],
    removed: removed.map(String),
  });

it('names the last removed member of each machine', () => {
  expect(removedAmong([1, 2002], [2, 3, 1002])).toEqual([1002, 3]);
  expect(removedAmong([2_000_001], [2_000_003])).toEqual([2_000_003]);
});

it('leaves out the high ids of nodes that a cluster had before it had shards', () => {
  expect(removedAmong([1, 2], [1001, 7_000_004])).toEqual([]);
});
