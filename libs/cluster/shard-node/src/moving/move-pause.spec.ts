import { expect, it } from '@jest/globals';
import { nextMoveKeys } from './move-pause.ts';

it.each([
  [1_000, 0, 2_000],
  [4_000, 48, 5_000],
  [8_000, 240, 2_000],
  [1_000, 5_000, 1_000],
  [0, 0, 1_000],
])('after a copy of %i keys in %i ms, a move may take %i', (keys, ms, next) => {
  expect(nextMoveKeys(keys, ms)).toBe(next);
});
