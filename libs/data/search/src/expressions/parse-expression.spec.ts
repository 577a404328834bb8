import { describe, expect, it } from '@jest/globals';
import { CommandError } from '@kiwi/commands';
import { Budget } from '../queries/budget.ts';
import { absent, formatRounded } from '../rows/value.ts';
import type { Cell } from '../rows/value.ts';
import { Dice } from '../testing/dice.ts';
import { parseExpression } from './parse-expression.ts';

const properties: Record<string, Cell> = {
  n: 7,
  digits: '12',
  word: 'Hello',
  'a-b': 1,
  gone: absent,
  none: null,
  place: '13.361389,38.115556',
  large: 'x'.repeat(600_000),
};

/** The value, or the line of the error. */
function evaluated(text: string) {
  const names = Object.keys(properties);
  try {
    const expression = parseExpression(text, (name) => Math.max(0, names.indexOf(name)));
    return expression(Object.values(properties), new Budget());
  } catch (error) {
    if (error instanceof CommandError) return error.message;
    throw error;
  }
}

describe('an expression', () => {
  it.each([
    ['1 + 2 * 3 - 4 / 8', 6.5],
    ['10-@n-1', 2],
    ['2 ^ 3 ^ 2', 512],
    ['-@n % 4', -3],
    ['1 / 0', NaN],
    ['-inf < +inf', 1],
    ['@digits + ""', 12],
    ['@digits > 9', 1],
    ['@digits > "9"', 0],
    ['@word == 0', 0],
    ['@word != 0', 1],
    ['1 || 0 && 0', 1],
    ['!@n || !""', 1],
    ['@a\\-b', 1],
    ['@none == NULL', 1],
    ['@none < -5', 1],
    ['exists(@gone) && @gone > 1', 0],
    ['exists(@n) + exists(@none) + exists(0)', 2],
    ['case(exists(@gone), @gone, "else")', 'else'],
    ['ABS(-2) + floor(1.5) + ceil(1.5) + sqrt(16) + log2(1024)', 19],
    ['abs("a")', NaN],
    ['upper(@word)', 'HELLO'],
    ['lower(1)', null],
    ["strlen('it\\'s')", 4],
    ['startswith(@word, "He")', 1],
    ['contains("aaa", "aa")', 2],
    ['substr(@word, 1, 3)', 'ell'],
    ['substr(@word, -3, -1)', 'll'],
    ['substr(@word, -9, 2)', ''],
    ['format("%s: %s%%, %s", @word, 1 / 3, @none)', 'Hello: 0.333333333333%, (null)'],
    ['split(" a, b,,c ")', ['a', 'b', 'c']],
    ['split("-a-;b/c", ";/", "-")', ['a', 'b', 'c']],
    ['to_number("1e3") + strlen(to_str(1.5))', 1003],
    ['geodistance(@place, 15.087269, 37.502669)', 166274.26],
    ['geodistance(@place, "nowhere")', NaN],
    ['timefmt(1709210096)', '2024-02-29T12:34:56Z'],
    ['timefmt(1709210096, "%a %e %B %y, %I %p, day %j")', 'Thu 29 February 24, 12 PM, day 060'],
    ['parsetime("2024-02-29T12:34:56Z", "%FT%TZ")', 1709210096],
    ['parsetime("29 feb 2024 1:34 pm +01:00", "%d %b %Y %I:%M %p %z")', 1709210040],
    ['parsetime("2024-13-01", "%F")', null],
    ['timefmt(month(1709210096))', '2024-02-01T00:00:00Z'],
    ['day(90061) + hour(90061) + minute(90061)', 86_400 + 90_000 + 90_060],
    ['dayofweek(0) + dayofmonth(0) + dayofyear(0) + monthofyear(0) + year(0)', 1975],
    ['year(-1)', null],
    ['year(inf)', null],
  ])('evaluates %s', (text, value) => expect(evaluated(text)).toEqual(value));

  it.each([
    ['1 +', 'offset 3 of the expression `1 +`: a value must come'],
    ['(1 2', 'offset 3'],
    ['n + 1', 'a property begins with @'],
    ['matched_terms()', '`matched_terms` is not supported'],
    ['substr("a")', 'too few arguments'],
    ['@word * 2', 'the operator * got a value that is not a number'],
    ['@word < 2', 'the operator < got a value that is not a number'],
    ['strlen(1)', 'strlen got a value that is not a string'],
    ['@gone', 'consider using EXISTS'],
    ['format("%d", 1)', 'only %s and %%'],
    ['format("%s")', 'too few arguments'],
    ['timefmt(0, "%Q")', '%Q in the format of timefmt is not supported'],
    ['format("%s%s", @large, @large)', 'may have up to 1048576 bytes'],
  ])('refuses %s', (text, error) => expect(evaluated(text)).toContain(error));

  it('has limits for its nesting, its size and its work', () => {
    for (const text of [
      `${'('.repeat(65)}1${')'.repeat(65)}`,
      `${'!'.repeat(65)}1`,
      `${'1^'.repeat(65)}1`,
    ]) {
      expect(evaluated(text)).toContain('up to 64 levels');
    }
    expect(evaluated(`${'1+'.repeat(1023)}1`)).toBe(1024);
    expect(evaluated(`${'1+'.repeat(1024)}1`)).toContain('up to 1024 terms');
    expect(evaluated(' '.repeat(70_000))).toContain('up to 65536 bytes');
    expect(evaluated(`${'strlen(@large)+'.repeat(20)}1`)).toContain('up to 8 MiB');
    expect(evaluated(`contains(@large, "${'x'.repeat(200)}")`)).toContain('up to 8 MiB');
    expect(evaluated(`strlen("${'\\"'.repeat(30_000)}")`)).toBe(30_000);
  });

  it('gives a value or an error for any text', () => {
    const dice = new Dice(1);
    const names = 'abs format split substr timefmt parsetime geodistance month exists case to_str';
    const values = '1 -1e300 inf @n @none @word "" "%" "%c%s" NULL split("1,2")'.split(' ');
    const operators = '+ ^ % < == && ) ( , " \\ @'.split(' ');
    const text = (depth: number): string => {
      if (depth === 0 || dice.oneIn(3)) return dice.pick(values);
      if (dice.oneIn(3)) return text(depth - 1) + dice.pick(operators) + text(depth - 1);
      return `${dice.pick(names.split(' '))}(${dice.list(1, 3, () => text(depth - 1)).join()})`;
    };
    for (let i = 0; i < 5000; i++) expect(evaluated(text(3))).toBeDefined();
  });
});

describe('a computed number', () => {
  it.each([
    [-0, '0'],
    [1 / 3, '0.333333333333'],
    [0.0001, '0.0001'],
    [-0.0000123, '-1.23e-05'],
    [0.9999999999999, '1'],
    [999_999_999_999.5, '1e+12'],
    [2 ** 60, '1152921504606846976'],
    [1.5e300, '1.5e+300'],
    [-Infinity, '-inf'],
  ])('%d prints as %s', (number, text) => expect(formatRounded(number)).toBe(text));
});
