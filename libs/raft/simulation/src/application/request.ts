import type { LogIndex, NodeId, RequestId, Term } from '@kiwi/raft-core';

/** How a request ended, as seen by its client. */
export type RequestOutcome =
  /**
   * Committed, and applied on the node that received the request. `results` has the state machine's
   * result for each entry.
   */
  | {
      readonly type: 'committed';
      readonly term: Term;
      readonly firstIndex: LogIndex;
      readonly results: readonly unknown[];
    }
  /**
   * The node has applied everything that a linearizable read must see. `index` was its read index.
   */
  | { readonly type: 'read'; readonly index: LogIndex; readonly result: unknown }
  | { readonly type: 'done' }
  | { readonly type: 'notLeader'; readonly leader: NodeId | null }
  | { readonly type: 'overloaded' }
  /** The request is not committed, now or later. With several entries, none of them is. */
  | { readonly type: 'rejected'; readonly reason: string }
  /**
   * The node died before it knew the outcome. Some or all entries may be committed, now or later.
   */
  | { readonly type: 'indeterminate' };

/**
 * A request to a node of the simulated cluster. Poll `outcome` while stepping: virtual time only
 * advances with steps.
 */
export interface SimulatedRequest {
  readonly id: RequestId;
  /** The node that received the request. */
  readonly node: NodeId;
  readonly kind: 'propose' | 'read' | 'transfer' | 'membership';
  /** Virtual time of the request, in ms. */
  readonly askedAtMs: number;
  /** Null until the request is answered. */
  readonly outcome: RequestOutcome | null;
}

/** The internal view of a request that is not answered yet. */
export interface PendingRequest extends SimulatedRequest {
  /** Changes when the driver repeats the request to the core by itself. */
  id: RequestId;
  outcome: RequestOutcome | null;
  /**
   * Entries of a proposal; empty for other requests. The request owns these copies, so each one is
   * a distinct object.
   */
  readonly data: readonly Uint8Array[];
  /** The lowest index that a linearizable read must see. */
  readonly readFloor: LogIndex;
  /** The query to run on the state machine once the read index is applied. */
  readonly query: (() => unknown) | null;
  /** Set when the core has answered. It answers each request once. */
  answered: boolean;
  /** The position of an accepted proposal in the leader's log. */
  place: {
    readonly term: Term;
    readonly firstIndex: LogIndex;
    readonly lastIndex: LogIndex;
  } | null;
  /** One result for each entry of the proposal that was applied here. */
  results: unknown[];
}
