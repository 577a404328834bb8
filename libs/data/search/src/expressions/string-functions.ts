import { CommandError } from '@kiwi/commands';
import { unshared } from '@kiwi/datatypes';
import { formatRounded, isList } from '../rows/value.ts';
import type { Value } from '../rows/value.ts';
import { lowerCase, upperCase } from '../text/fold-case.ts';
import { checkBuiltLength, expectNumber, expectString, scalarFunction } from './evaluation.ts';
import type { Effort, ScalarFunction } from './evaluation.ts';

/** V8 finds a needle up to about this length in linear time. */
const quickNeedleBytes = 250;
/** A character that is looked at singly costs as much as copying this many. */
const characterEffort = 8;

export const stringFunctions: Readonly<Record<string, ScalarFunction>> = {
  upper: caseFunction(upperCase),
  lower: caseFunction(lowerCase),
  strlen: scalarFunction(1, 1, ([text]) => expectString(text, 'strlen').length),
  startswith: scalarFunction(2, 2, ([text, start]) =>
    Number(expectString(text, 'startswith').startsWith(expectString(start, 'startswith'))),
  ),
  contains: scalarFunction(2, 2, ([text, needle], effort) =>
    occurrences(expectString(text, 'contains'), expectString(needle, 'contains'), effort),
  ),
  substr: scalarFunction(3, 3, ([text, offset, count]) =>
    substring(
      expectString(text, 'substr'),
      Math.trunc(expectNumber(offset, 'substr')),
      Math.trunc(expectNumber(count, 'substr')),
    ),
  ),
  format: scalarFunction(1, Infinity, ([pattern, ...values], effort) =>
    format(expectString(pattern, 'format'), values, effort),
  ),
  split: scalarFunction(1, 3, ([text, separators = ',', stripped = ' '], effort) =>
    split(
      expectString(text, 'split'),
      expectString(separators, 'split'),
      expectString(stripped, 'split'),
      effort,
    ),
  ),
  to_str: scalarFunction(1, 1, ([value = null]) => textOf(value, 'to_str') ?? ''),
};

function caseFunction(convert: (text: string) => string): ScalarFunction {
  return scalarFunction(1, 1, ([text], effort) => {
    if (typeof text !== 'string') return null;
    checkBuiltLength(text.length);
    effort.spend(2 * text.length);
    return convert(text);
  });
}

/** Occurrences may overlap, and the empty text occurs at every place. */
function occurrences(text: string, needle: string, effort: Effort): number {
  if (needle === '') return text.length + 1;
  effort.spend(text.length * Math.floor(needle.length / quickNeedleBytes));
  let count = 0;
  for (let at = text.indexOf(needle); at >= 0; at = text.indexOf(needle, at + 1)) {
    effort.spend(needle.length);
    count++;
  }
  return count;
}

/** A negative offset counts from the end, and a negative count leaves out as many last bytes. */
function substring(text: string, offset: number, count: number): string {
  const start = offset < 0 ? text.length + offset : offset;
  if (!(start >= 0)) return '';
  return unshared(text.slice(start, count < 0 ? Math.max(0, text.length + count) : start + count));
}

function format(pattern: string, values: readonly Value[], effort: Effort): string {
  effort.spend(characterEffort * pattern.length);
  let next = 0;
  let bytes = 0;
  const text = pattern.replace(/%[^]?/g, (mark) => {
    if (mark !== '%s' && mark !== '%%') throw new CommandError('ERR format knows only %s and %%');
    const value = mark === '%%' ? '%' : values[next++];
    if (value === undefined) throw new CommandError('ERR format has too few arguments');
    const piece = textOf(value, 'format') ?? '(null)';
    checkBuiltLength((bytes += piece.length));
    return piece;
  });
  checkBuiltLength(text.length);
  return unshared(text);
}

function textOf(value: Value, user: string): string | null {
  if (isList(value)) throw new CommandError(`ERR ${user} cannot convert a list`);
  return typeof value === 'number' ? formatRounded(value) : value;
}

/** Splits at each of the separators, trims the pieces, and leaves out the empty ones. */
function split(text: string, separators: string, stripped: string, effort: Effort): string[] {
  effort.spend(characterEffort * (text.length + separators.length + stripped.length));
  const isSeparator = new Set(separators);
  const isStripped = new Set(stripped);
  const pieces: string[] = [];
  for (let from = 0, to = 0; from < text.length; from = ++to) {
    while (to < text.length && !isSeparator.has(text.charAt(to))) to++;
    let start = from;
    let end = to;
    while (start < end && isStripped.has(text.charAt(start))) start++;
    while (start < end && isStripped.has(text.charAt(end - 1))) end--;
    if (start < end) pieces.push(effort.counted(unshared(text.slice(start, end))) as string);
  }
  return pieces;
}
