import { describe, expect, it } from '@jest/globals';
import * as fc from 'fast-check';
import { matcherOf } from './pattern-matcher.ts';

const bytes = (characters: readonly string[]) =>
  Buffer.from(characters.join('')).toString('latin1');
const letters = ['a', 'b', 'é', 'è', '😀'];
const word = fc.array(fc.constantFrom(...letters), { minLength: 1, maxLength: 5 });

function levenshtein([a, ...as]: readonly string[], other: readonly string[]): number {
  const [b, ...bs] = other;
  if (a === undefined) return other.length;
  if (b === undefined) return as.length + 1;
  const replaced = levenshtein(as, bs) + Number(a !== b);
  return Math.min(replaced, levenshtein(as, other) + 1, levenshtein([a, ...as], bs) + 1);
}

describe('a pattern', () => {
  it('matches the start, the end or any part', () => {
    const matches = (kind: 'prefix' | 'suffix' | 'infix') =>
      ['ab', 'abc', 'cab', 'cabc', 'a'].filter(matcherOf({ kind, text: 'ab' })).join(' ');
    expect(matches('prefix')).toBe('ab abc');
    expect(matches('suffix')).toBe('ab cab');
    expect(matches('infix')).toBe('ab abc cab cabc');
  });

  it('counts the edits of characters, and not of bytes', async () => {
    await fc.assert(
      fc.property(word, word, fc.integer({ min: 1, max: 3 }), (text, other, distance) => {
        const matches = matcherOf({ kind: 'fuzzy', text: bytes(text), distance });
        expect(matches(bytes(other))).toBe(levenshtein(text, other) <= distance);
      }),
      { numRuns: 500 },
    );
  });

  it('has wildcards that work as in a regular expression', async () => {
    const pattern = fc.array(fc.constantFrom('a', 'é', '?', '*', '*'), { maxLength: 5 });
    await fc.assert(
      fc.property(pattern, word, (text, other) => {
        const source = text.join('').replaceAll('?', '.').replaceAll('*', '.*');
        const matches = matcherOf({ kind: 'wildcard', text: bytes(text) });
        expect(matches(bytes(other))).toBe(new RegExp(`^${source}$`, 'u').test(other.join('')));
      }),
      { numRuns: 1000 },
    );
  });

  it('takes an escaped wildcard as it is', () => {
    expect(['a*', 'ab'].filter(matcherOf({ kind: 'wildcard', text: 'a\\*' }))).toEqual(['a*']);
  });

  it('never matches the empty word', () => {
    expect(matcherOf({ kind: 'wildcard', text: '*' })('')).toBe(false);
    expect(matcherOf({ kind: 'fuzzy', text: 'a', distance: 1 })('')).toBe(false);
  });
});
