import type { DataCommand } from '@kiwi/commands';
import type { Shard } from '@kiwi/sharding';
import { isSlotOf, slotsOfCall } from '@kiwi/state-machine';
import { PermanentError } from '../../following/permanent-error.ts';

/** Commands that treat each key by itself, with their number of arguments per key. */
const divisible: Readonly<Record<string, number>> = { del: 1, unlink: 1, mset: 2, msetnx: 2 };

/**
 * What a shard applies of a write of the followed Redis. Null when it concerns only other shards.
 * @throws PermanentError when the write moves data between this shard and another
 */
export function shareOf(
  shard: Shard,
  command: DataCommand,
  args: readonly string[],
): readonly string[] | null {
  const isOwn = slotsOfCall(command, args).map((slot) => isSlotOf(shard, slot));
  if (!isOwn.includes(false)) return args;
  if (!isOwn.includes(true)) return null;
  const width = divisible[command.name];
  if (width === undefined) {
    const name = command.name.toUpperCase();
    throw new PermanentError(
      `it sent ${name} with keys of different shards; they need a {hash tag}`,
    );
  }
  return args.filter((_, i) => i === 0 || isOwn[Math.floor((i - 1) / width)]);
}
