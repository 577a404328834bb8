import { typeOf } from '@kiwi/keyspace';
import type { ReplySink } from '@kiwi/resp-protocol';
import { integerArgument } from './arguments.ts';
import { CommandError, syntaxError, wrongType } from './command-error.ts';
import type { CommandContext } from './command-context.ts';

/** How a command pops from a list or a sorted set, whose elements are of the type `T`. */
export interface Pop<T> {
  readonly type: 'list' | 'zset';
  /** Whether it takes the last elements, and not the first. */
  readonly isLast: boolean;
  /** Removes up to `count` elements and writes the reply. The value exists and has the type. */
  take(context: CommandContext, key: string, count: number, reply: ReplySink): readonly T[];
  /** The command that returns these elements to their places. */
  putBack(key: string, elements: readonly T[]): readonly string[];
}

/** The keys that a call tries in turn, and how many elements it wants. */
export interface PopRequest {
  readonly keys: readonly string[];
  readonly count: number;
}

/** Where a call has popped, and how many elements it was allowed. */
export interface Popped {
  readonly key: string;
  readonly count: number;
}

/**
 * Pops from the first key with a value of the right type, or returns null. Throws WRONGTYPE when a
 * value of another type comes first, unless the command has already waited; then it is skipped.
 */
export function popOfFirst<T>(
  context: CommandContext,
  { keys, count: wanted }: PopRequest,
  pop: Pop<T>,
  reply: ReplySink,
): Popped | null {
  const { db, blocking } = context;
  for (const key of keys) {
    const value = db.borrow(key);
    if (value === undefined) continue;
    if (typeOf(value) !== pop.type) {
      if (blocking?.isRetry !== true) throw wrongType;
      continue;
    }
    const count =
      blocking?.grant(key, '', wanted, () => (value as Sized).size, pop.isLast) ?? wanted;
    if (count === 0) continue;
    const elements = pop.take(context, key, count, reply);
    blocking?.took(pop.putBack(key, elements));
    return { key, count };
  }
  return null;
}

/** Works like {@link popOfFirst}, but waits when there is nothing, if the command may wait. */
export function popOrWait<T>(
  context: CommandContext,
  request: PopRequest,
  timeoutMs: number,
  pop: Pop<T>,
  reply: ReplySink,
): Popped | null {
  const popped = popOfFirst(context, request, pop, reply);
  if (popped !== null) return popped;
  if (context.blocking === null) reply.nullArray();
  else context.blocking.block(request.keys, timeoutMs);
  return null;
}

interface Sized {
  readonly size: number;
}

const noKeys = new CommandError('ERR numkeys should be greater than 0');
const noCount = new CommandError('ERR count should be greater than 0');

export interface MultiPop<End extends string> {
  readonly keys: readonly string[];
  readonly where: End;
  readonly count: number;
}

/**
 * Reads `numkeys key [key ...] <end> [COUNT count]` from argument `first` on, for LMPOP, ZMPOP and
 * similar commands.
 */
export function multiPopArguments<End extends string>(
  args: readonly string[],
  first: number,
  ends: readonly [End, End],
): MultiPop<End> {
  const keyCount = positive(args[first] as string, noKeys);
  const end = first + 1 + keyCount;
  const where = ends.find((name) => name === args[end]?.toLowerCase());
  if (where === undefined) throw syntaxError;
  let count: number | null = null;
  for (let i = end + 1; i < args.length; i += 2) {
    const value = args[i + 1];
    if ((args[i] as string).toLowerCase() !== 'count' || value === undefined || count !== null) {
      throw syntaxError;
    }
    count = positiveCount(value);
  }
  return { keys: args.slice(first + 1, end), where, count: count ?? 1 };
}

export function positiveCount(text: string): number {
  return positive(text, noCount);
}

function positive(text: string, error: CommandError): number {
  const value = Number(integerArgument(text, error));
  if (value < 1) throw error;
  return value;
}
