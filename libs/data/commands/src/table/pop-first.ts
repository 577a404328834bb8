import { typeOf } from '@kiwi/keyspace';
import type { Database, ValueType } from '@kiwi/keyspace';
import type { ReplySink } from '@kiwi/resp-protocol';
import { wrongType } from './command-error.ts';
import type { CommandContext } from './command.ts';

/** Pops from the value at a key and writes the reply. The value exists and has the right type. */
export type Pop = (db: Database, key: string, reply: ReplySink) => void;

/**
 * Pops from the first key with a value of this type and returns the key, or null. Throws
 * WRONGTYPE when a value of another type comes first, unless the command has already waited; then
 * it is skipped.
 */
export function popOfFirst(
  { db, blocking }: CommandContext,
  keys: readonly string[],
  type: ValueType,
  pop: Pop,
  reply: ReplySink,
): string | null {
  for (const key of keys) {
    const value = db.lookup(key);
    if (value === undefined) continue;
    if (typeOf(value) === type) {
      pop(db, key, reply);
      return key;
    }
    if (blocking?.isRetry !== true) throw wrongType;
  }
  return null;
}

/** Works like {@link popOfFirst}, but waits when there is no value, if the command may wait. */
export function popOrWait(
  context: CommandContext,
  keys: readonly string[],
  type: ValueType,
  timeoutMs: number,
  pop: Pop,
  reply: ReplySink,
): string | null {
  const key = popOfFirst(context, keys, type, pop, reply);
  if (key !== null) return key;
  if (context.blocking === null) reply.nullArray();
  else context.blocking.block(keys, timeoutMs);
  return null;
}
