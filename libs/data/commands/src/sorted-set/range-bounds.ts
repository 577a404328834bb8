import {
  belowMember,
  belowScore,
  parseDouble,
  parseInt64,
  upToMember,
  upToScore,
} from '@kiwi/datatypes';
import type { IsBefore, ReadonlySortedSetValue, ScoredMember } from '@kiwi/datatypes';
import { revision } from '@kiwi/keyspace';
import type { Revision } from '@kiwi/keyspace';
import { integerArgument } from '../table/arguments.ts';
import { CommandError } from '../table/command-error.ts';

const leadingSpace = /^[ \t\n\v\f\r]+/;
const decimal = /^[+-]?(?:\d+(?:\.\d*)?|\.\d+)(?:e[+-]?\d+)?$/i;

/**
 * Reads a double as C's `strtod` does for a complete C string: it ends at a NUL byte, may begin
 * with spaces, and is 0 when empty. Overflow gives infinity. Null for any other text and for NaN.
 */
function cDouble(text: string): number | null {
  const integer = parseInt64(text);
  if (integer !== null) return Number(integer);
  const cText = text.split('\0', 1)[0] as string;
  if (cText === '') return 0;
  const number = cText.replace(leadingSpace, '');
  return decimal.test(number) ? Number(number) : parseDouble(number);
}

const notAScore = new CommandError('ERR min or max is not a float');
const notALexBound = new CommandError('ERR min or max not valid string range item');

/** A range of positions in a sorted set. */
export interface RankRange {
  readonly start: number;
  readonly count: number;
}

/** A range as requested, before it is located in a set. */
export interface Range {
  /** Locates the range in a set. With `reverse`, positions count from the end. */
  stretchOf(set: ReadonlySortedSetValue, reverse: boolean): RankRange;
}

/** How a range is specified: by position, by score, or by member among equal scores. */
export type RangeKind = 'rank' | 'score' | 'lex';

/** Reads the ends of a range, the lower one first. Throws the error of its kind. */
export function rangeArgument(kind: RangeKind, min: string, max: string, rules: Revision): Range {
  switch (kind) {
    case 'rank':
      return rankRange(Number(integerArgument(min)), Number(integerArgument(max)));
    case 'score':
      return between(scoreBound(min, false), scoreBound(max, true));
    case 'lex':
      return between(lexBound(min, false), lexBound(max, true), rules >= revision.fourth);
  }
}

function rankRange(first: number, last: number): Range {
  return {
    stretchOf({ size }, reverse) {
      const start = Math.max(0, first < 0 ? size + first : first);
      const end = Math.min(size - 1, last < 0 ? size + last : last);
      if (start > end) return { start: 0, count: 0 };
      return { start: reverse ? size - 1 - end : start, count: end - start + 1 };
    },
  };
}

/** @param needsEqualScores whether the boundaries follow the order only among equal scores */
function between(isBelow: IsBefore, isWithin: IsBefore, needsEqualScores = false): Range {
  return {
    stretchOf(set) {
      const isUnordered = needsEqualScores && set.at(0)?.[1] !== set.at(set.size - 1)?.[1];
      const start = isUnordered ? countUnordered(set, isBelow) : set.countBefore(isBelow);
      const end = isUnordered ? countUnordered(set, isWithin) : set.countBefore(isWithin);
      return { start, count: Math.max(0, end - start) };
    },
  };
}

const countedMax = 128;

/**
 * Redis leaves the result open if the scores differ, but members must agree on it. A search in a
 * tree would depend on its shape, so this one goes by positions.
 */
function countUnordered(set: ReadonlySortedSetValue, isBefore: IsBefore): number {
  let low = 0;
  if (set.size <= countedMax) {
    set.forRange(0, set.size, (member, score) => (low += Number(isBefore(score, member))));
    return low;
  }
  for (let high = set.size; low < high;) {
    const middle = Math.floor((low + high) / 2);
    const [member, score] = set.at(middle) as ScoredMember;
    if (isBefore(score, member)) low = middle + 1;
    else high = middle;
  }
  return low;
}

/**
 * Reads `1.5`, `(1.5` (exclusive) or `-inf`. An upper bound is placed after the elements with this
 * score, unless it excludes them.
 */
function scoreBound(text: string, isUpper: boolean): IsBefore {
  const isExclusive = text.startsWith('(');
  const score = cDouble(isExclusive ? text.slice(1) : text);
  if (score === null) throw notAScore;
  return isUpper === isExclusive ? belowScore(score) : upToScore(score);
}

/** Reads `[member`, `(member` (exclusive), `-` (before all) or `+` (after all). */
function lexBound(text: string, isUpper: boolean): IsBefore {
  const [first, second = '\0'] = text;
  if (second === '\0' && first === '-') return () => false;
  if (second === '\0' && first === '+') return () => true;
  if (first !== '[' && first !== '(') throw notALexBound;
  const isExclusive = first === '(';
  const member = text.slice(1);
  return isUpper === isExclusive ? belowMember(member) : upToMember(member);
}
