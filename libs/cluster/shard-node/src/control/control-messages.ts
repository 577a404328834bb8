import type { StoredUser } from '@kiwi/access-control';
import type { NewMember } from '@kiwi/admin-api';
import type { MachineSize } from '@kiwi/memory';
import type { Answer, Question } from '@kiwi/redis-shards';
import type {
  ClusterMap,
  Machine,
  Ownership,
  RebalancingStep,
  ReshardSummary,
  ShardMember,
  ShardRecord,
  SlotRange,
} from '@kiwi/sharding';
import type { ParameterChange } from '@kiwi/state-machine';
import {
  flag,
  integer,
  message,
  oneOf,
  orMissing,
  orNull,
  port,
  repeated,
  text,
  wellKnown,
} from './json-shape.ts';
import { machineSize } from './room-messages.ts';

// The messages of `proto/kiwi/shard/v1/control.proto`, which explains their fields.

export interface Description {
  readonly machine: Machine;
  readonly map: ClusterMap;
  readonly memberId: number;
  readonly isIdle: boolean;
  readonly logFeatures: readonly string[] | undefined;
  readonly enabledFeatures: readonly string[] | undefined;
  readonly size?: MachineSize | undefined;
}

export interface UsersAnswer {
  readonly index: number;
  readonly digest: string;
  readonly users: readonly StoredUser[] | null;
  readonly parameters?: readonly ParameterChange[] | undefined;
  readonly isFollowing?: boolean | undefined;
  readonly subscribedBytes?: number | undefined;
}

export interface UsersOffer {
  readonly users: readonly StoredUser[];
  readonly replaces: boolean;
}

export const stringValue = wellKnown('StringValue', text);
export const stringList = wellKnown('ListValue', repeated(text));
export const errorLine = wellKnown('Value', orNull(text));

const machine = message<Machine>({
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
});

const shardMember = message<ShardMember>({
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

export const clusterMap = message<ClusterMap>({
  clusterId: text,
  replicas: integer,
  machines: repeated(machine),
  shards: repeated(shardRecord),
  foundingCount: orMissing(integer),
  generation: orMissing(integer),
});

export const description = message<Description>({
  machine,
  map: clusterMap,
  memberId: integer,
  isIdle: flag,
  logFeatures: orMissing(repeated(text)),
  enabledFeatures: orMissing(repeated(text)),
  size: orMissing(machineSize),
});

export const addedMachine = message<NewMember>({ nodeId: integer, address: text });

export const rebalancingStep = message<RebalancingStep>({
  shard: integer,
  type: oneOf('add', 'promote', 'demote', 'remove'),
  member: integer,
  replaced: orNull(integer),
  basis: repeated(shardMember),
});

const user = message<StoredUser>({
  name: text,
  rules: repeated(text),
  selectors: repeated(stringList),
});

const parameter = message<ParameterChange>({ name: text, value: orNull(text) });

export const usersAnswer = message<UsersAnswer>({
  index: integer,
  digest: text,
  users: orNull(repeated(user)),
  parameters: orMissing(repeated(parameter)),
  isFollowing: orMissing(flag),
  subscribedBytes: orMissing(integer),
});

export const parameterChanges = message<{ readonly changes: readonly ParameterChange[] }>({
  changes: repeated(parameter),
});

export const usersOffer = message<UsersOffer>({ users: repeated(user), replaces: flag });

// The messages of the call `Ask` in `proto/kiwi/shard/v1/control.proto`.

export const question = message<Question>({
  topic: text,
  words: repeated(text),
  clientId: integer,
  clientAddress: text,
});

export const answer = message<Answer>({ rows: repeated(stringList) });
