import { wholeValueBytesMax } from '@kiwi/keyspace';
import type { ValueOfType } from '@kiwi/keyspace';
import { CommandError } from '../table/command-error.ts';
import type { CommandContext } from '../table/command.ts';
import { obeysSizeLimits, SizeBudget, tooManyElements } from './size-budget.ts';

// A hash, set or sorted set may be larger than memory, but what one command gathers of it may not.
// These checks go by the content alone, so all members agree.

type Elements = ValueOfType<'hash' | 'set' | 'zset'>;

/** No form of a value that matters is as small. The content of a small one is slow to measure. */
const surelySmallBytes = 1024 * 1024;
/** What a gathered element takes beyond its share of the value. */
const gatheredBytes = 200;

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
  return fittingCount(context, value, count);
}

/** The budget for the members that a command takes from a value. Null if all of them fit. */
export function gatheringBudget(
  context: CommandContext,
  key: string,
  value: Elements,
): SizeBudget | null {
  if (!exceedsLimit(context, value)) return null;
  return new SizeBudget(context, () => tooManyElements(key), gatheredBytes);
}
