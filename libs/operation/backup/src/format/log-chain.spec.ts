import { expect, it } from '@jest/globals';
import { chainFrom } from './log-piece.ts';

const piecesOf = (text: string) =>
  text.split(' ').map((range) => {
    const [firstIndex = 0, lastIndex = 0] = range.split('-').map(Number);
    return { firstIndex, lastIndex, term: 1, timeMs: 0 };
  });

it.each([
  ['1-3 4-4 5-9', 1, '1-3 4-4 5-9'],
  ['1-3 4-4 5-9', 5, '5-9'],
  ['1-3 4-6 8-9', 2, '1-3 4-6'],
  // A former leader and the next one have copied the same entries.
  ['1-3 3-5 4-9 4-6 10-11', 1, '1-3 4-9 10-11'],
  ['5-9', 1, ''],
  ['1-3', 4, ''],
])('of the pieces %s, those from %i on without a gap are %s', (pieces, index, expected) => {
  const chain = chainFrom(piecesOf(pieces), index);
  expect(chain.map(({ firstIndex, lastIndex }) => `${firstIndex}-${lastIndex}`).join(' ')).toBe(
    expected,
  );
});
