/** Where a command goes: the index of a shard, one of the values below, or an error line. */
export type Route = number | string;

/** What the dispatcher must know of a route. Only the router looks at the route itself. */
export type Placement = 'here' | 'away' | 'later' | 'refused';

/** It runs as on a node without shards. */
export const here = -1;
/** It must wait for the replies to the client's earlier commands. */
export const later = -2;
/** It concerns several shards; see `spanningCommandOf`. */
export const spanning = -3;

/** It begins with Redis's text, because clients compare that. */
export const crossSlot =
  "CROSSSLOT Keys in request don't hash to the same slot. Send one command per key, or give the keys the same {hash tag}";
