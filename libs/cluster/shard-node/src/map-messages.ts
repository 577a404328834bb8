// The cluster map and its parts, as calls carry them. `@kiwi/sharding` explains their fields.
import { flag, integer, message, oneOf, orMissing, orNull, port, repeated, text } from '@kiwi/rpc';
import type {
  ClusterMap,
  Machine,
  Ownership,
  ReshardSummary,
  ShardMember,
  ShardRecord,
  SlotRange,
  Switchover,
} from '@kiwi/sharding';

export const machine = message<Machine>({
  id: integer,
  host: text,
  port,
  clientHost: text,
  clientPort: port,
  zone: text,
  isLeaving: flag,
  version: integer,
  clusterPort: orMissing(port),
  processes: orMissing(integer),
  joinedAsStandby: orMissing(flag),
});

export const shardMember = message<ShardMember>({
  id: integer,
  isVoter: flag,
  health: oneOf('steady', 'up', 'down'),
});

export const slotRange = message<SlotRange>({ first: integer, last: integer });

export const ownership = message<Ownership>({
  epoch: integer,
  slots: repeated(slotRange),
  frozen: repeated(slotRange),
  count: integer,
  pinned: repeated(integer),
  keepsAllSlots: orMissing(flag),
});

const reshardSummary = message<ReshardSummary>({
  phase: oneOf('preparing', 'moving', 'retiring', 'stopping'),
  from: integer,
  to: integer,
  slotsMoved: integer,
  slotsLeft: integer,
  waiting: orNull(text),
});

const shardRecord = message<ShardRecord>({
  term: integer,
  version: integer,
  leader: orNull(integer),
  members: repeated(shardMember),
  removed: repeated(integer),
  ownership: orMissing(ownership),
  resharding: orMissing(reshardSummary),
  generation: orMissing(integer),
  founders: orMissing(repeated(integer)),
});

const switchover = message<Switchover>({
  version: integer,
  voters: repeated(integer),
  standbys: repeated(integer),
});

export const clusterMap = message<ClusterMap>({
  clusterId: text,
  replicas: integer,
  machines: repeated(machine),
  shards: repeated(shardRecord),
  foundingCount: orMissing(integer),
  generation: orMissing(integer),
  switchover: orMissing(switchover),
});
