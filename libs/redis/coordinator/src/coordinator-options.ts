import type { CommandTable } from '@kiwi/commands';
import type { Logger } from '@kiwi/kernel';
import type { Keyspace } from '@kiwi/keyspace';
import type { Clock, NodeId } from '@kiwi/raft-core';
import type { ScriptEngine } from '@kiwi/state-machine';
import type { FeatureHold } from './cluster/log-features.ts';
import type { PeerChannel } from './cluster/peer-channel.ts';
import type { ServerFacts } from './cluster/server-facts.ts';

export interface CoordinatorOptions {
  /** This node's id in log entries: 1..2^32-1. */
  readonly node: number;
  /** Higher than in any earlier incarnation of this node; see `AppliedSequences`. */
  readonly incarnation: number;
  /**
   * It is called again and again while the log knows a run of this node with a higher incarnation.
   * The log ignores all writes of this coordinator then.
   */
  readonly onSuperseded?: (incarnation: number) => void;
  /** The numbers of waits, watchers, uploads and proxies follow this one. Default: 0. */
  readonly serialsFrom?: number | undefined;
  readonly keyspace: Keyspace;
  readonly commands: CommandTable;
  /** Runs scripts. Without it there are no script commands. */
  readonly scripts?: ScriptEngine;
  readonly peers: PeerChannel;
  /** A function, because the server is built on the coordinator. */
  readonly server: () => ServerFacts;
  /** Whether this node knows that its data are wrong, so that they must not outvote others. */
  readonly abstains: () => boolean;
  /** The log features that another member has announced; see `LogFeatures`. Default: none. */
  readonly logFeaturesOf?: (member: NodeId) => readonly string[];
  /** Whether a member has announced its features since this node started. Default: all have. */
  readonly hasAnnounced?: (member: NodeId) => boolean;
  /** With shards, the map has the sites. Otherwise every learner that stays one is a standby. */
  readonly isAtStandby?: (member: NodeId) => boolean;
  /** Default: no member holds any feature. */
  readonly hold?: FeatureHold;
  /** The ids of the commands that the operator wants to be skipped; see `CommandSkipping`. */
  readonly skipCommands?: readonly string[];
  /** The time between two steps of `StateComparison`. Default: 0, this node takes no part. */
  readonly digestIntervalMs?: number;
  /** Whether the keyspace is incomplete, because a checkpoint is being loaded into it. */
  readonly isLoading?: () => boolean;
  /** Creates the id of a new cluster. Default: the cluster gets none. */
  readonly newClusterId?: () => string;
  /** The configured pinned databases, which this node logs as the leader. Default: none. */
  readonly pinnedDatabases?: readonly number[];
  /** Whether a leader's reads need no messages, so that delaying them would save nothing. */
  readonly hasLeaseReads?: boolean;
  readonly clock: Clock;
  /** Returns the time in Unix ms. */
  readonly wallClock: () => number;
  /** Returns a uniform number in [0, 1). */
  readonly random: () => number;
  /** Runs a task once at the end of the current turn of the event loop. */
  readonly atEndOfTurn: (task: () => void) => void;
  readonly logger?: Logger;
  readonly limits?: Partial<CoordinatorLimits>;
  readonly observer?: CoordinatorObserver;
}

/**
 * Receives figures of every batch, for metrics. Times are in milliseconds since the arrival of the
 * batch's first operation.
 */
export interface CoordinatorObserver {
  writeBatch(operations: number, ms: number): void;
  readBatch(operations: number, ms: number): void;
}

export interface CoordinatorLimits {
  /** The maximum time that an operation waits before its client gets an error. */
  readonly requestTimeoutMs: number;
  /**
   * How long after its own time-out a waiting command (BLPOP …) is answered at the latest when the
   * log does not confirm its end. The delay hides a failover from clients. Limited to
   * `requestTimeoutMs`.
   */
  readonly waitGraceMs: number;
  /** The maximum number of this node's batches in flight. Small ones to far members count less. */
  readonly batchesInFlightMax: number;
  /** A batch of this size accepts no more operations. */
  readonly batchBytesMax: number;
  readonly batchOperationsMax: number;
  /** Above this amount of unsent data, `overloaded` is true and connections stop reading. */
  readonly unsentBytesMax: number;
  /** After this long without a message from a node, commands of its clients stop waiting. */
  readonly lostNodeMs: number;
}

export const defaultLimits: CoordinatorLimits = {
  requestTimeoutMs: 10_000,
  waitGraceMs: 3_000,
  batchesInFlightMax: 4,
  batchBytesMax: 1 << 20,
  batchOperationsMax: 16_384,
  unsentBytesMax: 64 << 20,
  lostNodeMs: 1_000,
};
