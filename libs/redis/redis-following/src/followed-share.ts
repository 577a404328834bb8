import type { DataCommand } from '@kiwi/commands';
import { divide } from '@kiwi/redis-shards';
import type { PinnedList, Shard } from '@kiwi/sharding';
import { isPinnedCall, isSlotOf, refusalOfCrossing, slotsOfCall } from '@kiwi/state-machine';
import { PermanentError } from './permanent-error.ts';

/**
 * What a shard applies of a write of the followed Redis. Null when it concerns only other shards.
 * @throws PermanentError when the write moves data between this shard and another
 */
export function shareOf(
  shard: Shard,
  pinned: PinnedList,
  db: number,
  command: DataCommand,
  args: readonly string[],
): readonly string[] | null {
  if (refusalOfCrossing(pinned, db, command, args) !== null) {
    throw new PermanentError(
      `it sent ${command.name.toUpperCase()} between a pinned database and one that is not pinned`,
    );
  }
  if (isPinnedCall(pinned, db, command, args)) return shard.index === 0 ? args : null;
  const isOwn = slotsOfCall(command, args).map((slot) => isSlotOf(shard, slot));
  if (!isOwn.includes(false)) return args;
  if (!isOwn.includes(true)) return null;
  const division = command.followedDivision ?? command.division;
  if (division === undefined) {
    throw new PermanentError(
      `it sent ${command.name.toUpperCase()} with keys of different shards; they need a {hash tag}`,
    );
  }
  const { subcalls } = divide(division, args, shard.count);
  return subcalls.find((subcall) => subcall.shard === shard.index)?.args ?? null;
}
