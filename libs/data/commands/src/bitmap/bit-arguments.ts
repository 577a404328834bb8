import { parseInt64, stringBytesMax } from '@kiwi/datatypes';
import { CommandError, syntaxError } from '../table/command-error.ts';

/** Redis's limit: the bits of 512 MB. */
const bitsMax = 2 ** 32;

const offsetOutOfRange = new CommandError('ERR bit offset is not an integer or out of range');

/** Reads a bit offset. */
export function bitOffsetArgument(text: string): number {
  return checkedOffset(text, 1);
}

/**
 * Reads the bit offset of a field that is `bits` wide. `#3` means the fourth such field, as in an
 * array.
 */
export function fieldOffsetArgument(text: string, bits: number): number {
  return text.startsWith('#') ? checkedOffset(text.slice(1), bits) : checkedOffset(text, 1);
}

/** Throws when a string with a bit at this offset would be too long. */
export function checkWritableBit(offset: number): void {
  if (offset >= stringBytesMax * 8) throw offsetOutOfRange;
}

function checkedOffset(text: string, scale: number): number {
  const value = parseInt64(text);
  if (typeof value !== 'number' || value < 0 || value * scale >= bitsMax) throw offsetOutOfRange;
  return value * scale;
}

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
