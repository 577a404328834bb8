import { stringBytesMax } from '@kiwi/datatypes';
import { keyArguments } from '../table/command-keys.ts';
import type { CommandContext, CommandInfo, Work } from '../table/command.ts';
import { bytesPerElement, paidSizeOf } from '../table/value-types.ts';

/** The number of elements that SCAN visits without COUNT. */
const defaultPage = 10;
/** Work to compare a key or an element with a pattern. */
export const unitsPerKey = 50;
const namesPerPart = 1024;
const unitsPerName = 10;

/**
 * Units for each element of all values that a command reads. If it stores them, a unit should buy
 * about two bytes, so that a script cannot fill the memory between two pauses.
 */
export const perElement =
  (units: number): Work =>
  (context, args, command) =>
    units * sizesOf(context, args, command).reduce((sum, size) => sum + size, 0);

/** Units for each element of the smallest value that it reads, times the number of values. */
export const perElementOfSmallest =
  (units: number): Work =>
  (context, args, command) => {
    const sizes = sizesOf(context, args, command);
    return sizes.length === 0 ? 0 : units * sizes.length * Math.min(...sizes);
  };

/** Units for each element that a scan asks for. A negative count gives negative units. */
export const perWanted: Work = (context, args, command) => {
  const option = args.findIndex((arg) => arg.toLowerCase() === 'count');
  const count = option === -1 ? defaultPage : Number(args[option + 1]);
  const [size = context.db.size] = sizesOf(context, args, command);
  return unitsPerKey * Math.min(count, size) || 0;
};

/** A page of a collection also looks at all names of one of its parts, whatever the count is. */
export const perPage: Work = (context, args, command) => {
  const part = Math.min(sizesOf(context, args, command)[0] ?? 0, namesPerPart);
  return Math.max(0, perWanted(context, args, command)) + unitsPerName * part;
};

/** Units for a string that grows to hold a bit. Null bytes fill the gap. */
export function growthWork(
  { db }: CommandContext,
  [, key = '']: readonly string[],
  bit: number,
): number {
  // The command refuses such an offset, and its error tells more.
  if (bit >= stringBytesMax * 8) return 0;
  const elements = Math.max(0, bit / 8 / bytesPerElement - paidSizeOf(db.peek(key))) || 0;
  return (elements * bytesPerElement) / 2;
}

/** Units for each pair of a byte of one string and a byte of another. */
export const perPairOfBytes: Work = (context, args, command) =>
  bytesPerElement ** 2 * sizesOf(context, args, command).reduce((area, size) => area * size, 1);

/** Units for reading the HyperLogLog of each argument. */
export const perHyperLogLog: Work = (_, args) => 4_000 * (args.length - 1);

/** Units for the memory and the steps that `demandOf` tells. */
export const byDemand: Work = ({ db }, args, { demandOf }) => {
  const { bytes = 0, steps = 0 } = demandOf?.(db, args) ?? {};
  return bytes / 2 + steps;
};

function sizesOf(
  { db }: CommandContext,
  args: readonly string[],
  command: CommandInfo,
): readonly number[] {
  return (keyArguments(command, args) ?? [])
    .filter(({ flags }) => !flags.includes('OW'))
    .map(({ key }) => paidSizeOf(db.peek(key)));
}
