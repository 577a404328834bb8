import type { memberJson, readinessJson, statusJson } from '../status-json.ts';
import type { Metrics } from './metrics.ts';

/** The answer of `GET /cluster/status`. */
export type NodeStatus = ReturnType<typeof statusJson>;
/** A member as that status describes it. */
export type Member = ReturnType<typeof memberJson>;
/** A search index on one member. */
export type IndexState = NonNullable<NodeStatus['indexes']>[number];
/** A member whose data differs from the others'. */
export type Difference = NonNullable<NodeStatus['differences']>[number];
/** The answer of `GET /readyz`. */
export type Readiness = ReturnType<typeof readinessJson>;

/**
 * What a process says about itself, and all that the health rules know of it. The command line
 * collects it over HTTP, which needs no quorum, and the console with the call `observe`. A part is
 * null if the process has not given it in time.
 */
export interface ProcessReport {
  readonly status: NodeStatus | null;
  readonly readiness: Readiness | null;
  readonly metrics: Metrics | null;
  /** Why the process refused a part of this. */
  readonly refusal: string | null;
}

export const noReport: ProcessReport = {
  status: null,
  readiness: null,
  metrics: null,
  refusal: null,
};
