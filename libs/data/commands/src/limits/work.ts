import { stringBytesMax } from '@kiwi/datatypes';
import { revision } from '@kiwi/keyspace';
import { keyArguments } from '../table/command-keys.ts';
import type { CommandContext } from '../table/command-context.ts';
import type { CommandInfo } from '../table/command-info.ts';
import type { Work } from '../table/command.ts';
import { bytesPerElement, paidSizeOf } from '../table/value-types.ts';

/** The number of elements that SCAN visits without COUNT. */
const defaultPage = 10;
/** Work to compare a key or an element with a pattern. */
export const unitsPerKey = 50;
/** Work for each digit of a sum of floats, which can have thousands. */
export const unitsPerDigit = 5;
const namesPerPart = 1024;
const unitsPerName = 10;
/** Long elements count as one for each so many bytes. A typical one takes less memory. */
const bytesPerLongElement = 256;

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
    const keys = keysReadBy(command, args);
    if (keys.length === 0) return 0;
    const sizes = keys.map((key) => paidSizeOf(context.db.peek(key)));
    const smallest = keys[sizes.indexOf(Math.min(...sizes))] as string;
    return units * keys.length * paidElementsAt(context, smallest);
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
export const perPairOfBytes: Work = (context, args, command) => {
  // A number and a missing key have no size, but the other string is read all the same.
  const least = context.keyspace.revision >= revision.ninth ? 1 : 0;
  const sizes = sizesOf(context, args, command);
  return bytesPerElement ** 2 * sizes.reduce((area, size) => area * (size || least), 1);
};

/** Units for reading the HyperLogLog of each argument. */
export const perHyperLogLog: Work = (_, args) => 4_000 * (args.length - 1);

/** Units for the memory and the steps that `demandOf` tells. */
export const byDemand: Work = ({ db }, args, { demandOf }) => {
  const { bytes = 0, steps = 0 } = demandOf?.(db, args) ?? {};
  return bytes / 2 + steps;
};

/** The elements that a script pays for when a command visits all of a key. */
export function paidElementsAt({ db, keyspace }: CommandContext, key: string): number {
  const value = db.peek(key);
  const size = paidSizeOf(value);
  if (keyspace.revision < revision.ninth || typeof value !== 'object') return size;
  return 'usageBytes' in value
    ? Math.max(size, Math.floor(value.usageBytes / bytesPerLongElement))
    : size;
}

function sizesOf(
  context: CommandContext,
  args: readonly string[],
  command: CommandInfo,
): readonly number[] {
  return keysReadBy(command, args).map((key) => paidElementsAt(context, key));
}

function keysReadBy(command: CommandInfo, args: readonly string[]): string[] {
  return (keyArguments(command, args) ?? [])
    .filter(({ flags }) => !flags.includes('OW'))
    .map(({ key }) => key);
}
