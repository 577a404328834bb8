import { bloomBytesMax, newBloomLayout, parseDouble, parseInt64 } from '@kiwi/datatypes';
import type { BloomLayout } from '@kiwi/datatypes';
import { CommandError } from '../table/command-error.ts';

/** What a client may choose for a new filter. An expansion of 0 means that it does not scale. */
export interface BloomSettings {
  readonly capacity: number;
  readonly errorRate: number;
  readonly expansion: number;
}

// The defaults and the ranges are those of Redis.
export const defaultSettings: BloomSettings = { capacity: 100, errorRate: 0.01, expansion: 2 };
export const capacityMax = 2 ** 30;
export const expansionMax = 32_768;

const tooLarge = new CommandError(
  `ERR Insufficient memory to create filter: a Bloom filter may take up to ${bloomBytesMax} bytes`,
);

/** Throws if the filter would be too large. */
export function layoutFor({ capacity, errorRate, expansion }: BloomSettings): BloomLayout {
  const layout = newBloomLayout(capacity, errorRate, expansion);
  if (layout === null) throw tooLarge;
  return layout;
}

/** Reads a number between 0 and 1. The errors are for other text, and for other numbers. */
export function rateArgument(text: string, malformed: string, outOfRange = malformed): number {
  const rate = parseDouble(text);
  if (rate === null) throw new CommandError(malformed);
  if (rate <= 0 || rate >= 1) throw new CommandError(outOfRange);
  return rate;
}

/** Works like {@link rateArgument}, for an integer from `min` to `max`. */
export function wholeArgument(
  text: string,
  [min, max]: readonly [number, number],
  malformed: string,
  outOfRange = malformed,
): number {
  const value = parseInt64(text);
  if (value === null) throw new CommandError(malformed);
  if (value < min || value > max) throw new CommandError(outOfRange);
  return Number(value);
}
