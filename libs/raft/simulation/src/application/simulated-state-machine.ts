import type { StateMachine } from '@kiwi/raft-core';

/**
 * The simulated application: a Raft state machine, optionally with a digest of its state and with
 * snapshots.
 */
export interface SimulatedStateMachine extends StateMachine {
  /**
   * Equal for equal states. If present, all nodes must agree on it once the cluster has settled.
   */
  digest?(): string;
  /** The whole state as at least one byte. The option `snapshots` needs this and `restore`. */
  snapshot?(): Uint8Array;
  /** Replaces the state with one that `snapshot` wrote on any node. */
  restore?(bytes: Uint8Array): void;
}

/** A cluster that is stepped by hand cannot await anything, and would report a false violation. */
export function refuseAsynchronous(need: string): never {
  throw new TypeError(
    `SimulatedCluster needs ${need}; testStateMachine takes any state machine of RaftNode`,
  );
}
