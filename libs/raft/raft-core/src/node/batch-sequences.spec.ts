import { expect, it } from '@jest/globals';
import { AppendedBatches } from './batch-sequences.ts';

const batch = (sequence: number, incarnation = 1) => ({ node: 'a', incarnation, sequence });

it('knows the batches of one incarnation until the term ends', () => {
  const appended = new AppendedBatches();
  appended.add(batch(3));
  appended.add(batch(4));
  const verdicts = [2, 3, 4, 5, 6].map((sequence) => appended.verdict(batch(sequence), 0));
  expect(verdicts).toEqual(['first', 'duplicate', 'duplicate', 'next', 'gap']);
  expect(appended.verdict(batch(6), 5)).toBe('next');
  expect(appended.verdict(batch(4, 2), 0)).toBe('first');
  appended.termChanged();
  expect(appended.verdict(batch(4), 0)).toBe('first');
});
