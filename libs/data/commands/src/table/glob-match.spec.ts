import { describe, expect, it } from '@jest/globals';
import * as fc from 'fast-check';
import { globMatch, literalPrefix, shortenedPattern } from './glob-match.ts';

it.each([
  ['user:*', 'user:'],
  ['a?c', 'a'],
  ['a]^[bc]', 'a]^'],
  ['a\\*', 'a'],
  ['*a', ''],
  ['abc', 'abc'],
])('all that matches %j begins with %j', (pattern, prefix) => {
  expect(literalPrefix(pattern)).toBe(prefix);
});

describe('globMatch', () => {
  it.each([
    ['', '', true],
    ['', 'a', false],
    ['abc', 'abc', true],
    ['abc', 'abcd', false],
    ['abcd', 'abc', false],
    ['a?c', 'abc', true],
    ['?', '', false],
    ['*', 'anything', true],
    ['a*', 'a', true],
    ['a*c', 'abc', true],
    ['a*c', 'abcd', false],
    ['a*b*c', 'a-b-b-c', true],
    ['*ab', 'aab', true],
    ['*a*', 'bbb', false],
    ['a**', 'a', true],
    ['***a', 'bba', true],
    ['a\x00*', 'a\x00b', true],
  ])('%j and %j: %p', (pattern, text, expected) => {
    expect(globMatch(pattern, text)).toBe(expected);
  });

  it.each([
    ['[abc]', 'b', true],
    ['[abc]', 'd', false],
    ['[a-c]x', 'bx', true],
    ['[c-a]', 'b', true],
    ['[^a-c]', 'd', true],
    ['[^a-c]', 'b', false],
    ['[]', 'a', false],
    ['[^]', 'a', true],
    ['[a', 'a', true],
    ['[a-', '-', true],
    ['[a-', 'a', true],
    ['[\\]]', ']', true],
    ['[\\-a]', '-', true],
    ['x[', 'x', false],
  ])('class %j and %j: %p', (pattern, text, expected) => {
    expect(globMatch(pattern, text)).toBe(expected);
  });

  it.each([
    ['\\*', '*', true],
    ['\\*', 'a', false],
    ['a\\', 'a\\', true],
    ['\\\\', '\\', true],
  ])('escape %j and %j: %p', (pattern, text, expected) => {
    expect(globMatch(pattern, text)).toBe(expected);
  });

  it('does not match the empty string with stars, as in Redis', () => {
    expect(globMatch('*', '')).toBe(false);
    expect(globMatch('**', '')).toBe(false);
  });

  it('treats bytes from 128 on as negative in ranges, as in C', () => {
    expect(globMatch('[\x80-\xff]', '\xc0')).toBe(true);
    expect(globMatch('[\x01-\xff]', 'a')).toBe(false);
    expect(globMatch('[\x01-\xff]', '\x00')).toBe(true);
  });

  it('ignores the case of ASCII letters when asked to', () => {
    expect(globMatch('ABc*[X-Z]', 'abCDy', true)).toBe(true);
    expect(globMatch('abc', 'ABC')).toBe(false);
    expect(globMatch('\xc0', '\xe0', true)).toBe(false);
  });

  it('does not take exponential time', () => {
    const text = 'a'.repeat(5000);
    expect(globMatch('a*'.repeat(500) + 'b', text)).toBe(false);
    expect(globMatch('*?'.repeat(500), text)).toBe(true);
  });

  it('tries the part after the last star at one place only', () => {
    let steps = 0;
    const charge = (count: number) => void (steps += count);
    expect(globMatch(`*${'a'.repeat(5000)}b`, 'a'.repeat(10_000), false, charge)).toBe(false);
    expect(steps).toBeLessThan(3 * 5000);
  });

  /** Each element with the regular expression that it stands for. */
  const elements = fc.constantFrom<[string, string]>(
    ['a', 'a'],
    ['b', 'b'],
    ['?', '.'],
    ['*', '.*'],
    ['*'.repeat(70), '.*'],
    ['\\*', '\\*'],
    ['[*a]', '[*a]'],
    [`[${'a\\]'.repeat(30)}]`, '[a\\]]'],
    [`[^${'a-b'.repeat(200)}]`, '[^ab]'],
  );
  const texts = fc.string({
    unit: fc.constantFrom('a', 'b', '*', ']'),
    minLength: 1,
    maxLength: 5,
  });

  it('agrees with regular expressions, also for a shortened pattern', async () => {
    await fc.assert(
      fc.property(fc.array(elements, { maxLength: 5 }), fc.array(texts), (parts, names) => {
        const pattern = parts.map(([glob]) => glob).join('');
        const short = shortenedPattern(pattern, () => undefined);
        const expression = new RegExp(`^${parts.map(([, source]) => source).join('')}$`);
        for (const name of names) {
          const isMatch = expression.test(name);
          expect([globMatch(pattern, name), globMatch(short, name)]).toEqual([isMatch, isMatch]);
        }
      }),
      { numRuns: 500 },
    );
  });

  it('shortens long classes and runs of stars', () => {
    const pattern = `${'*'.repeat(5000)}[${'z'.repeat(5000)}]x`;
    expect(shortenedPattern(pattern, () => undefined)).toBe('*[\\z]x');
  });
});
