import { lookUp } from '@kiwi/datatypes';
import type { Database } from '@kiwi/keyspace';
import { bytesPerUnit } from '../../limits/work-limit.ts';
import type { WorkMeter } from '../../limits/work-limit.ts';
import { bytesOf, isString, textOf } from '../../string/string-value.ts';
import { integerArgument } from '../../table/arguments.ts';
import { syntaxError } from '../../table/command-error.ts';

/** The work of a lookup, beyond the bytes of its names and its value. */
const unitsPerLookup = 30;

/**
 * What SORT's BY and GET look up for an element: a string key or a hash field, with the element
 * substituted for the first `*`; or the element itself.
 */
class SortPattern {
  /** Whether the pattern contains the element. */
  readonly isVariable: boolean;
  private readonly isElement: boolean;
  private readonly prefix: string;
  private readonly postfix: string;
  private readonly field: string | null;

  /** `#`, or `prefix*postfix`, or `prefix*postfix->field`. */
  constructor(pattern: string) {
    // Redis looks for the star in a C string, which ends at a NUL byte.
    const star = pattern.split('\0', 1)[0]?.indexOf('*') ?? -1;
    const arrow = pattern.indexOf('->', star + 1);
    this.isElement = pattern === '#';
    this.isVariable = star !== -1;
    const hasField = star !== -1 && arrow !== -1 && arrow + 2 < pattern.length;
    this.prefix = pattern.slice(0, Math.max(0, star));
    this.postfix = pattern.slice(star + 1, hasField ? arrow : undefined);
    this.field = hasField ? pattern.slice(arrow + 2) : null;
  }

  /** The value for an element, or undefined when there is none. */
  lookup(db: Database, element: string, work: WorkMeter): string | undefined {
    if (this.isElement) return element;
    if (!this.isVariable) return undefined;
    const key = this.prefix + element + this.postfix;
    // Names are hashed, which takes longer than a copy.
    work.charge(unitsPerLookup + (key.length + (this.field?.length ?? 0)) / 2);
    const value = db.lookup(key);
    if (value === undefined) return undefined;
    if (this.field === null) {
      if (!isString(value)) return undefined;
      work.charge(bytesOf(value) / bytesPerUnit);
      return textOf(value);
    }
    if (typeof value !== 'object' || value.type !== 'hash') return undefined;
    const text = db.visibleHash(value).get(this.field);
    work.charge((text?.length ?? 0) / bytesPerUnit);
    return text;
  }
}

/** The options of a SORT call. */
export interface SortOptions {
  /** Null: sort by the elements themselves. */
  readonly by: SortPattern | null;
  readonly gets: readonly SortPattern[];
  /** Elements to skip and elements to return. Negative: all. */
  readonly offset: number;
  readonly count: number;
  readonly isDescending: boolean;
  /** Compare as strings rather than as numbers. */
  readonly isAlphabetic: boolean;
  /** The key to store the result at. Null: return it to the client. */
  readonly target: string | null;
}

/** Reads the options after the key. The last of mutually exclusive options wins. */
export function sortOptions(args: readonly string[], allowStore: boolean): SortOptions {
  let by: SortPattern | null = null;
  const gets: SortPattern[] = [];
  let offset = 0;
  let count = -1;
  let isDescending = false;
  let isAlphabetic = false;
  let target: string | null = null;
  for (let i = 2; i < args.length; i++) {
    const option = (args[i] as string).toLowerCase();
    const following = args.length - i - 1;
    if (option === 'asc') isDescending = false;
    else if (option === 'desc') isDescending = true;
    else if (option === 'alpha') isAlphabetic = true;
    else if (option === 'limit' && following >= 2) {
      offset = Number(integerArgument(args[++i] as string));
      count = Number(integerArgument(args[++i] as string));
    } else if (option === 'store' && following >= 1 && allowStore) target = args[++i] as string;
    else if (option === 'by' && following >= 1) by = new SortPattern(args[++i] as string);
    else if (option === 'get' && following >= 1) gets.push(new SortPattern(args[++i] as string));
    else throw syntaxError;
  }
  return { by, gets, offset, count, isDescending, isAlphabetic, target };
}

/** The position of STORE's key in a call of SORT, or null without STORE. */
export function storePosition(args: readonly string[]): number | null {
  const lengths: Readonly<Record<string, number>> = { limit: 2, get: 1, by: 1, store: 1 };
  let position: number | null = null;
  for (let i = 2; i < args.length; i++) {
    const option = (args[i] as string).toLowerCase();
    if (option === 'store' && i + 1 < args.length) position = i + 1;
    i += lookUp(lengths, option) ?? 0;
  }
  return position;
}
