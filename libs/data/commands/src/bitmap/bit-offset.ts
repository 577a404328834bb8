import { parseInt64 } from '@kiwi/datatypes';
import { CommandError } from '../table/command-error.ts';
import { stringBytesMax } from '@kiwi/datatypes';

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
