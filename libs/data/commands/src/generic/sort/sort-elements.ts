import { parseDouble } from '@kiwi/datatypes';
import type { ReadonlyListValue, ReadonlySetValue, ReadonlySortedSetValue } from '@kiwi/datatypes';
import type { Database, ReadonlyValue } from '@kiwi/keyspace';
import type { SizeBudget } from '../../limits/size-budget.ts';
import type { WorkMeter } from '../../limits/work-limit.ts';
import { CommandError, wrongType } from '../../table/command-error.ts';
import type { SortOptions } from './sort-options.ts';

/** The types that SORT accepts. */
export type Sortable = ReadonlyListValue | ReadonlySetValue | ReadonlySortedSetValue;

/**
 * The value at a key, or undefined when the key does not exist. Throws WRONGTYPE for a type that
 * cannot be sorted.
 */
export function sortableAt(db: Database, key: string): Sortable | undefined {
  const value = db.lookup(key);
  if (value === undefined) return undefined;
  if (isSortable(value)) return value;
  throw wrongType;
}

function isSortable(value: ReadonlyValue): value is Sortable {
  return typeof value === 'object' && ['list', 'set', 'zset'].includes(value.type);
}

/** `count` elements from position `start` on, in the value's own order or in reverse. */
export function elementsInOrder(
  value: Sortable,
  start: number,
  count: number,
  isReverse: boolean,
  budget: SizeBudget,
): string[] {
  const elements: string[] = [];
  if (value.type === 'set') {
    // Sets have no order to reverse.
    for (let i = start; i < start + count; i++) elements.push(budget.spend(value.at(i) as string));
    return elements;
  }
  const first = isReverse ? value.size - start - count : start;
  value.forRange(first, count, (element) => elements.push(budget.spend(element)));
  return isReverse ? elements.reverse() : elements;
}

const notADouble = new CommandError("ERR One or more scores can't be converted into double");
const leadingSpace = /^[ \t\n\v\f\r]+/;

/** Sorts the elements by the options. The sort is stable. Throws when a weight is not a number. */
export function sorted(
  db: Database,
  elements: readonly string[],
  { by, isAlphabetic, isDescending, target }: SortOptions,
  budget: SizeBudget,
  work: WorkMeter,
): string[] {
  const sign = isDescending ? -1 : 1;
  const weightOf = (element: string) => (by === null ? element : by.lookup(db, element, work));
  if (!isAlphabetic) {
    const weighed = elements.map((element) => {
      const text = weightOf(element);
      // Many elements can lead to one long value, and each parses it.
      if (by !== null) work.charge((text?.length ?? 0) / 2);
      return { element, weight: number(text) };
    });
    weighed.sort((a, b) => {
      const order = a.weight - b.weight;
      // Subtracting equal infinities gives NaN. Redis compares equal weights by the elements'
      // bytes, which makes the order deterministic.
      return sign * (a.weight === b.weight ? bytewise(a.element, b.element) : order);
    });
    return weighed.map(({ element }) => element);
  }
  // Unless the result is stored, Redis compares by locale, as C strings, which end at a NUL byte.
  const form = (text: string) => (target === null ? (text.split('\0', 1)[0] as string) : text);
  const weighed = elements.map((element) => {
    const text = by === null ? element : budget.spend(weightOf(element));
    return { element, text: text === undefined ? null : form(text) };
  });
  weighed.sort((a, b) => {
    if (a.text === null || b.text === null)
      return sign * (Number(b.text === null) - Number(a.text === null));
    return sign * bytewise(a.text, b.text);
  });
  return weighed.map(({ element }) => element);
}

function bytewise(a: string, b: string): number {
  return a === b ? 0 : a < b ? -1 : 1;
}

/**
 * Reads a number as C's `strtod` does for a complete C string, with leading spaces allowed. A
 * missing or empty weight is 0.
 */
function number(text: string | undefined): number {
  if (text === undefined) return 0;
  const cText = text.split('\0', 1)[0] as string;
  if (cText === '') return 0;
  const value = parseDouble(cText.replace(leadingSpace, ''));
  if (value === null) throw notADouble;
  return value;
}
