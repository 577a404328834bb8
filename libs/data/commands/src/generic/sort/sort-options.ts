import { lookUp } from '@kiwi/datatypes';
import { integerArgument } from '../../table/arguments.ts';
import { syntaxError } from '../../table/command-error.ts';
import { SortPattern } from './sort-pattern.ts';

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
  const lengths: Readonly<Record<string, number>> = { limit: 2, get: 1, by: 1 };
  let position: number | null = null;
  for (let i = 2; i < args.length; i++) {
    const option = (args[i] as string).toLowerCase();
    if (option === 'store' && i + 1 < args.length) position = i + 1;
    i += lookUp(lengths, option) ?? 0;
  }
  return position;
}
