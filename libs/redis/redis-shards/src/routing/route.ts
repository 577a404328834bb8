/** Where a command goes: the index of a shard, one of the values below, or an error line. */
export type Route = number | string;

/** It runs as on a node without shards. */
export const here = -1;
/** It must wait for the replies to the client's earlier commands. */
export const later = -2;
/** It concerns several shards; see `spanningCommandOf`. */
export const spanning = -3;
/** Its keys are in several shards, and each gets a subcall; see `divide`. */
export const divided = -4;

/** The refusals begin with Redis's text, because clients compare that. */
const notOneSlot = "CROSSSLOT Keys in request don't hash to the same slot.";
const orPin = 'or use a database of cluster.pinned_databases';
export const crossSlot = `${notOneSlot} They are used together, so give them the same {hash tag}, ${orPin}`;
export const crossPinned = `${notOneSlot} A transaction and its watched keys cannot use a pinned database together with one that is not pinned`;
export const crossSlotSeries = `${notOneSlot} Give them the same {hash tag}, ${orPin}. If such transactions need not be atomic, as in a cache, set server.cross_slot to divide-multi`;
/** These two are for commands that could be divided. */
export const crossSlotInTransaction = `${notOneSlot} Send the command outside MULTI, give the keys the same {hash tag}, ${orPin}`;
export const crossSlotUndivided = `${notOneSlot} Send one command per slot, give the keys the same {hash tag}, ${orPin}`;
