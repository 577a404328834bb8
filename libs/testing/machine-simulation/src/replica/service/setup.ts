import type { Ages } from '../../plan/ages.ts';
import type { BasicStage, Stage } from '../../stage/stage.ts';

/** The shape of a run. Scenarios begin with this one. */
export const defaultSetup = {
  members: 3,
  isOnDisk: false,
  electionTimeoutMs: 1000,
  timeoutMs: 10_000,
  snapshotLogBytes: 2 ** 24,
  /** Null for a cluster that is new. */
  ages: null as Ages | null,
};

export type Setup = Readonly<typeof defaultSetup>;

/** What the members of a run share. */
export interface ReplicaStage extends BasicStage, Pick<Stage, 'reached'> {
  readonly setup: Setup;
  /** Where members look for their cluster. */
  readonly seeds: readonly string[];
}
