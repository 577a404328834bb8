import type { LeaseReads, RaftLimits } from '@kiwi/raft-core';
import type { ClusterAge } from '../age/cluster-age.ts';
import type { SimulatedStateMachine } from '../application/simulated-state-machine.ts';
import type { SimulationBounds } from '../check/bounds-checker.ts';
import { faultlessDisk } from '../disk/disk-faults.ts';
import type { DiskFaults } from '../disk/disk-faults.ts';
import { faultlessNetwork } from '../network/network-faults.ts';
import type { NetworkFaults } from '../network/network-faults.ts';
import type { DriverBehaviour, SnapshotBehaviour } from '../node/node-options.ts';
import type { CoreFactory } from '../node/simulated-core.ts';

/** The timing of the Raft nodes in ms, as in `RaftConfig`. */
export interface SimulationTiming {
  readonly heartbeatIntervalMs: number;
  readonly electionTimeoutMinMs: number;
  readonly electionTimeoutMaxMs: number;
  readonly fastFailoverDelayMaxMs: number | null;
}

export interface SimulatedClusterOptions {
  /** The whole run follows from this number (a safe integer) and from the calls made. */
  readonly seed: number;
  /** Number of initial members. They are named n1, n2, ... */
  readonly nodes: number;
  /** Creates the application's state machine each time a node starts. */
  readonly stateMachine: () => SimulatedStateMachine;
  /** The values from which the counters count on. Default: 0 for each. */
  readonly age?: Partial<ClusterAge> | undefined;
  /** Default: none. */
  readonly faults?: Partial<SimulationFaults> | undefined;
  /** Limits inside each core. Default: those of `RaftNode`. */
  readonly limits?: Partial<RaftLimits> | undefined;
  /** Default: those of `RaftNode`. */
  readonly timing?: Partial<SimulationTiming> | undefined;
  /** Default: no snapshots. The state machine must implement `snapshot` and `restore`. */
  readonly snapshots?: SnapshotBehaviour | null | undefined;
  /** Default: off. If on, `faults.clockDriftMax` must not exceed the lease's drift bound. */
  readonly leaseReads?: LeaseReads | null | undefined;
  /** Default: false, as in `RaftConfig`. */
  readonly trailingPeers?: boolean | undefined;
  /** Default: false, as in `RaftConfig`. `allButFirst` is like a rolling upgrade. */
  readonly followerCommit?: boolean | 'allButFirst' | undefined;
  /** Makes the cores record directories. Default: they do not. */
  readonly recordsDirectories?: boolean | undefined;
  /** Default: 0, as in `RaftConfig`. */
  readonly slowDiskTimeoutMs?: number | undefined;
  /** Default: a tick every 10 ms, and the state machine is called immediately. */
  readonly behaviour?: Partial<DriverBehaviour> | undefined;
  /** Limits above which queues count as leaking. */
  readonly bounds?: Partial<SimulationBounds> | undefined;
  /** Keeps the whole trace as text, not only its digest. Default: false. */
  readonly keepTrace?: boolean | undefined;
  /** Default: a plain `RaftCore`. */
  readonly coreFactory?: CoreFactory | undefined;
}

export const defaultTiming: SimulationTiming = {
  heartbeatIntervalMs: 100,
  electionTimeoutMinMs: 1000,
  electionTimeoutMaxMs: 2000,
  fastFailoverDelayMaxMs: 20,
};

export const defaultBehaviour: DriverBehaviour = {
  tickIntervalMs: 10,
  applyMeanMs: 0,
  applySliceMax: 1024,
};

export const defaultBounds: SimulationBounds = {
  effectsMax: 1000,
  heldMessagesMax: 5000,
  scheduledMax: 100_000,
  inflightMessagesMax: 256,
};

/** Random faults of a simulated cluster. Crashes and partitions are requested by the caller. */
export interface SimulationFaults {
  readonly network: NetworkFaults;
  readonly disk: DiskFaults;
  /** Clocks run fast or slow by up to this share: 0.05 is five percent. */
  readonly clockDriftMax: number;
}

export const noFaults: SimulationFaults = {
  network: faultlessNetwork,
  disk: faultlessDisk,
  clockDriftMax: 0,
};
