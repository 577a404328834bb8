import type { SeededRandom } from '@kiwi/kernel/testing';
import type {
  Membership,
  NodeId,
  RaftConfig,
  RaftEvent,
  RaftMessage,
  RequestId,
} from '@kiwi/raft-core';
import type { ClusterAge, CounterPeaks, Past } from '../age/cluster-age.ts';
import type { SimulatedStateMachine } from '../application/simulated-state-machine.ts';
import type { InvariantChecker } from '../check/invariant-checker.ts';
import type { DiskFaults } from '../disk/disk-faults.ts';
import type { SimulatedClock } from './simulated-clock.ts';
import type { CoreFactory } from './simulated-core.ts';

/** How a simulated node makes, sends and receives snapshots. */
export interface SnapshotBehaviour {
  /** The node makes a snapshot after applying this many entries since the last one. */
  readonly everyEntries: number;
  /** Number of entries up to the snapshot's index that stay in the log. */
  readonly trailingEntries: number;
  /** The size of the chunks in which snapshots are sent. */
  readonly chunkBytesMax: number;
  /** Mean time until a snapshot is durable, this node's own or a peer's; virtual ms. */
  readonly saveMeanMs: number;
  /** Mean time until a chunk of a peer's snapshot is stored; virtual ms. */
  readonly chunkMeanMs: number;
  /** Probability that a snapshot, or a chunk of one, cannot be written or read. */
  readonly failureRate: number;
  /**
   * Probability that the process dies when a snapshot is durable, before it is notified. It
   * restarts soon after.
   */
  readonly crashRate: number;
}

export const noSnapshotFaults = { failureRate: 0, crashRate: 0 } as const;

/** What a node needs from the cluster. */
export interface NodeWorld {
  readonly nowMs: number;
  readonly checker: InvariantChecker;
  readonly peaks: CounterPeaks;
  send(from: number, to: NodeId, message: RaftMessage): void;
  schedule(delayMs: number, node: number, action: NodeAction): void;
  /** Kills the node's process now and restarts it a little later. */
  die(node: number): void;
  /** The node has found that its volume is an old copy. It restarts on an empty one. */
  startOver(node: number): void;
  /** Returns an unused id. */
  newRequestId(): RequestId;
  /** Adds a note to the trace. `text` is only called if text is kept. */
  note(node: number, kind: number, value: number, text: () => string): void;
}

/** How the simulated driver of the core behaves. */
export interface DriverBehaviour {
  /** The interval at which the core receives the time, by the node's own clock. */
  readonly tickIntervalMs: number;
  /** Mean time from a commit until the state machine gets the next slice. */
  readonly applyMeanMs: number;
  /** Maximum number of entries per slice. */
  readonly applySliceMax: number;
}

export interface NodeOptions {
  readonly id: NodeId;
  readonly position: number;
  readonly config: RaftConfig;
  /** The initial members; empty for a node that waits to be added. */
  readonly membership: Membership;
  readonly recordsDirectories: boolean;
  readonly age: ClusterAge;
  /** Null for an empty disk. */
  readonly past: Past | null;
  readonly behaviour: DriverBehaviour;
  /** Null: the node makes no snapshots and keeps its whole log. */
  readonly snapshots: SnapshotBehaviour | null;
  readonly diskFaults: DiskFaults;
  readonly clock: SimulatedClock;
  readonly random: SeededRandom;
  readonly coreFactory: CoreFactory;
  readonly stateMachine: () => SimulatedStateMachine;
  readonly world: NodeWorld;
}

/** What can be scheduled for one node. Actions are dropped if that run of the node has ended. */
export type NodeAction =
  | { readonly type: 'tick' }
  /** An event for the core. */
  | { readonly type: 'step'; readonly event: RaftEvent }
  /** The disk completes a write. This also happens while the process is paused. */
  | { readonly type: 'writeDone' }
  /** The next slice of entries for the state machine. */
  | { readonly type: 'apply'; readonly fromDisk: boolean }
  /** A snapshot, or a chunk of one, was written or read. */
  | { readonly type: 'snapshot'; readonly what: string; readonly run: () => void };
