import type { CommandInfo } from '@kiwi/commands';
import type { Division } from '../division/division.ts';
import type { TransactionDivision } from '../division/transaction-division.ts';

/**
 * The index of a shard, one of the three below, the subcalls of a divided call, or a route of
 * redis-server.
 */
export type ShardRoute = number | Division | TransactionDivision;
/** Where a command goes, or an error line. */
export type Route = ShardRoute | string;

/** It concerns several shards; see `spanningCommandOf`. */
export const spanning = -4;
/** Its keys are moving, so it waits like a call that was turned back. */
export const closed = -5;
/** The client's watched keys have moved, and so count as changed. */
export const watchLost = -6;

/** Whether the server's `Extension` has the command. These cover database 0 of all shards. */
export const isOfExtension = ({ group }: CommandInfo): boolean => group === 'search';

/** The refusals begin with Redis's text, because clients compare that. */
const notOneSlot = "CROSSSLOT Keys in request don't hash to the same slot.";
const orPin = 'or use a pinned database (kiwi pin)';
export const crossSlot = `${notOneSlot} They are used together, so give them the same {hash tag}, ${orPin}`;
export const crossPinned = `${notOneSlot} A transaction and its watched keys cannot use a pinned database together with one that is not pinned`;
export const crossSlotSeries = `${notOneSlot} Give them the same {hash tag}, ${orPin}. If such transactions need not be atomic, as in a cache, set server.cross_slot to divide-multi`;
/** These two are for commands that could be divided. */
export const crossSlotInTransaction = `${notOneSlot} Send the command outside MULTI, give the keys the same {hash tag}, ${orPin}`;
export const crossSlotUndivided = `${notOneSlot} Send one command per slot, give the keys the same {hash tag}, ${orPin}`;

export function needsAllShards(command: string): string {
  return `CROSSSLOT A transaction runs in one shard, and '${command}' needs all of them. Send it outside MULTI`;
}
