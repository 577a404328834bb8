import type { Edit } from './edit.ts';

/**
 * A bug that occurred in some Raft implementation, put into ours on purpose. Its files are relative
 * to `libs/raft/raft-core/src/core`.
 */
export interface Mutant extends Edit {
  readonly name: string;
  /**
   * The origin: one of the 26 pitfalls collected from other implementations, a Jepsen finding, or a
   * paper.
   */
  readonly origin: string;
  /** Further edits that the bug needs. */
  readonly also?: readonly Edit[];
  /**
   * The spec in raft-core's `src` that must find the bug. It is set if no simulation run can
   * show the bug, because the bug only costs time or concerns something that is not simulated.
   * Without a spec, the simulation must find the bug.
   */
  readonly spec?: string;
}
