import { syntaxError } from '../table/command-error.ts';

/** Bits from `first` to `last`, both inclusive. Empty when `first` is larger. */
export interface BitRange {
  readonly first: number;
  readonly last: number;
}

/** Reads the unit of a range: true for BIT, false for BYTE, which is the default. */
export function isBitUnit(text: string | undefined): boolean {
  const unit = text?.toUpperCase();
  if (unit !== undefined && unit !== 'BIT' && unit !== 'BYTE') throw syntaxError;
  return unit === 'BIT';
}

/**
 * The bits from `start` to `end` of a string of this length. Both positions are inclusive and in
 * the given unit; negative ones count from the end. The range is clipped to the string.
 */
export function bitRange(bytes: number, start: number, end: number, isBit: boolean): BitRange {
  const length = isBit ? bytes * 8 : bytes;
  const first = Math.max(0, start < 0 ? length + start : start);
  const last = Math.min(length - 1, Math.max(0, end < 0 ? length + end : end));
  return isBit ? { first, last } : { first: first * 8, last: last * 8 + 7 };
}
