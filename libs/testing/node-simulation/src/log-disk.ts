import type { ManualClock, SeededRandom } from '@kiwi/kernel/testing';
import type { LogStorage } from '@kiwi/raft-core';
import type { SimulatedProcess } from './simulated-process.ts';

/** The disk for a node's log. It outlives the node's processes. */
export interface LogDisk {
  /** Important operations that crashes at random moments rarely hit. */
  readonly rareOperations: readonly string[];
  /** A power loss: unsynced data may be lost. */
  losePower(random: SeededRandom): void;
  /**
   * Creates the log storage of one process. Each of its operations counts as one of the process and
   * takes some time.
   */
  storage(process: SimulatedProcess, clock: ManualClock, random: SeededRandom): LogStorage;
}
