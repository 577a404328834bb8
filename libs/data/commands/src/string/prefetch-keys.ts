import { expectedKeysMax } from '@kiwi/keyspace';
import type { CommandContext } from '../table/command.ts';

/** Fewer keys gain too little, and would displace those of the next commands. */
const keysMin = 4;

/**
 * Prefetches the next group of keys of a command whose keys begin at its first argument. Call it
 * before each key.
 * @param at the position of that key
 * @param step the distance between two keys
 */
export function prefetchKeys(
  { db, keyspace }: CommandContext,
  args: readonly string[],
  at: number,
  step: number,
): void {
  const span = expectedKeysMax * step;
  if (at % span !== 1 || args.length - at < keysMin * step) return;
  const end = Math.min(at + span, args.length);
  for (let i = at; i < end; i += step) db.expect(args[i] as string);
  keyspace.prefetch();
}
