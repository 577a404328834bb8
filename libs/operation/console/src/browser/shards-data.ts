import type { ClusterEvent, NodeState, StreamUpdate } from './console-data.ts';

/** One message of the live stream of a cluster with shards. Its points are by `processKey`. */
export interface ShardsUpdate extends StreamUpdate {
  /** Empty on a machine that belongs to no cluster. */
  readonly machines: readonly ConsoleMachine[];
  readonly shards: readonly ConsoleShard[];
  /** The processes beyond the shards, which only forward. Machines may differ in their number. */
  readonly spares: readonly Pick<ConsoleShard, 'index' | 'processes'>[];
  /** The running change of the number of shards. */
  readonly resharding: ConsoleResharding | null;
  /** What `kiwi rebalance` has left to do. A move that has begun comes first. */
  readonly moves: readonly ConsoleMove[];
  readonly events: readonly ShardEvent[];
}

export interface ConsoleMachine {
  readonly id: number;
  /** Where clients reach its first process. */
  readonly address: string;
  readonly zone: string;
  readonly isLeaving: boolean;
  readonly isSelf: boolean;
  /** False for a node that still runs as one process, and tells this page no figures. */
  readonly hasShards: boolean;
}

export interface ConsoleShard {
  readonly index: number;
  readonly slots: readonly { readonly first: number; readonly last: number }[];
  /** No command needs a shard that is being founded or retired. */
  readonly isInUse: boolean;
  /**
   * - `led`: a majority follows a leader.
   * - `leaderless`: members answer, and no majority of them has a leader.
   * - `silent`: no member answers.
   * - `unknown`: only members without shards are left, which cannot be asked.
   */
  readonly condition: 'led' | 'leaderless' | 'silent' | 'unknown';
  readonly term: number;
  /** Whether it is much busier than the others. */
  readonly isHot: boolean;
  /** Commands per second, as the mean of the last seconds. Null if no member says. */
  readonly load: number | null;
  /** One for each machine, in their order. */
  readonly processes: readonly ShardProcess[];
}

/** The process of one shard on one machine. */
export interface ShardProcess {
  readonly machine: number;
  readonly role: 'leader' | 'voter' | 'learner' | 'standby' | 'forwarder';
  /**
   * - `answers`: it tells its state.
   * - `unsharded`: it still runs without shards.
   * - `cutOff`: it answers this page, but not the leader of its shard.
   * - `silent`: it does not answer this page.
   */
  readonly contact: 'answers' | 'unsharded' | 'cutOff' | 'silent';
  /** Entries that it lacks. Null if no leader says. */
  readonly lagEntries: number | null;
  /** Only a standby has it. */
  readonly lagMs?: number | undefined;
  readonly state: NodeState | null;
}

export interface ConsoleResharding {
  readonly phase: 'preparing' | 'moving' | 'retiring' | 'stopping';
  readonly from: number;
  readonly to: number;
  readonly slotsMoved: number;
  readonly slotsLeft: number;
  /** Why it makes no progress, or null. */
  readonly waiting: string | null;
}

export interface ConsoleMove {
  readonly shard: number;
  /** Null: the shard gains a voter. */
  readonly from: number | null;
  /** Null once the move is `finishing`. */
  readonly to: number | null;
  /** `finishing`: the new member votes, and the old one is yet to be removed. */
  readonly stage: 'planned' | 'copying' | 'copied' | 'finishing';
}

/** An event of one shard. It names machines, where a node without shards names members. */
export interface ShardEvent extends ClusterEvent {
  readonly shard: number;
}

export const processKey = (machine: number, shard: number): string => `${machine}/${shard}`;

/** The failure of a machine is several events in each shard. */
export const shardEventsMax = 2_000;
