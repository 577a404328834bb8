import type { ReadonlyHashValue } from '@kiwi/datatypes';
import { wholeValueBytesMax } from '@kiwi/keyspace';
import type { ValueOfType } from '@kiwi/keyspace';
import { CommandError } from '../table/command-error.ts';
import type { CommandContext } from '../table/command-context.ts';
import { needMemory } from './reserving.ts';
import { obeysSizeLimits, SizeBudget, tooManyElements } from './size-budget.ts';
import { checkRepeatedBytes, repeatedBytesMax } from './work-limit.ts';

// A hash, set or sorted set may be larger than memory, but what one command gathers of it may not.
// These checks go by the content alone, so all members agree.

type Elements = ValueOfType<'hash' | 'set' | 'zset'>;

/** No form of a value that matters is as small. The content of a small one is slow to measure. */
const surelySmallBytes = 1024 * 1024;
/** What a gathered element takes beyond its share of the value. */
const gatheredBytes = 200;
/** The same for an element that is drawn or scanned, and for its position alone. */
const drawnBytes = 100;
const positionBytes = 16;

export function exceedsLimit(context: CommandContext, value: Elements): boolean {
  if (value.memoryBytes < surelySmallBytes || !obeysSizeLimits(context)) return false;
  return value.usageBytes > wholeValueBytesMax;
}

/** The count, or as many average elements as fit into the limit. One always fits. */
function fittingCount(context: CommandContext, value: Elements, count: number): number {
  if (value.memoryBytes < surelySmallBytes || !obeysSizeLimits(context)) return count;
  const fitting = wholeValueBytesMax / (value.usageBytes / value.size + gatheredBytes);
  return Math.min(count, Math.max(1, Math.floor(fitting)));
}

/** Throws if so many random elements would not fit. */
export function checkRandomCount(
  context: CommandContext,
  key: string,
  value: Elements,
  count: number,
): void {
  const distinct = Math.min(count, value.size);
  if (exceedsLimit(context, value) && fittingCount(context, value, distinct) < distinct) {
    throw new CommandError(tooManyElements(key));
  }
  needMemory(context, distinct * drawnBytes);
}

/** Works like {@link checkRandomCount} for a count that may ask for repetitions. */
export function checkDraws(
  context: CommandContext,
  key: string,
  value: Elements,
  { count, repeat }: { readonly count: number; readonly repeat: boolean },
): void {
  checkRandomCount(context, key, value, count);
  if (!repeat || count <= value.size) return;
  needMemory(context, count * (value.type === 'set' ? positionBytes : drawnBytes));
  // The average member stands for all. A hash's reply may lack the values, so its command counts.
  if (value.type !== 'hash' && count * value.peaks.elementBytes > repeatedBytesMax) {
    checkRepeatedBytes(context, (count * value.usageBytes) / value.size);
  }
}

/** Throws if the values of these fields, which may repeat, are too long for one reply. */
export function checkFieldValues(
  context: CommandContext,
  hash: ReadonlyHashValue | undefined,
  fields: readonly string[],
  first = 0,
): void {
  if (hash === undefined || fields.length * hash.peaks.elementBytes <= repeatedBytesMax) return;
  const lengths = fields.slice(first).map((field) => hash.lengthOf(field) ?? 0);
  checkRepeatedBytes(
    context,
    lengths.reduce((sum, length) => sum + length, 0),
  );
}

/** Up to this size, each page of a scan looks at all members. */
const onePageMax = 512;

/** Works like {@link fittingCount} for a page of a scan. Throws if no page fits. */
export function fittingPage(
  context: CommandContext,
  key: string,
  value: Elements,
  count: number,
): number {
  // A hash reads a long value only for the reply.
  if (value.type !== 'hash' && value.size <= onePageMax) {
    checkRandomCount(context, key, value, value.size);
  }
  const fitting = fittingCount(context, value, count);
  needMemory(context, Math.min(fitting, value.size) * drawnBytes);
  return fitting;
}

/** The budget for so many members that a command takes from a value. Null if all of them fit. */
export function gatheringBudget(
  context: CommandContext,
  key: string,
  value: Elements,
  count: number,
): SizeBudget | null {
  if (exceedsLimit(context, value)) {
    return new SizeBudget(context, () => tooManyElements(key), gatheredBytes);
  }
  needMemory(context, count * gatheredBytes);
  return null;
}
