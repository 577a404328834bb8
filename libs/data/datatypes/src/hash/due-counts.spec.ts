import { expect, it, jest } from '@jest/globals';
import { ScoreTree } from '../sorted-set/score-tree.ts';
import { DueCounts } from './due-counts.ts';

it('visits a due field once, however often it is asked', () => {
  const deadlines = new ScoreTree({ contentOf: () => [] });
  const counts = new DueCounts();
  for (let i = 1; i <= 1000; i++) deadlines.set(`f${i}`, i);
  const visits = jest.spyOn(deadlines, 'forRange');
  for (const timeMs of [900, 900, 910]) {
    const sizes = [1000];
    counts.subtract(sizes, timeMs, deadlines);
    expect(sizes).toEqual([1000 - timeMs]);
  }
  expect(visits.mock.calls.map(([, count]) => count)).toEqual([900, 10]);
});
