import type { LogIndex, NodeId } from '../core/types.ts';

/**
 * The outcome of a proposal. `notLeader`, `rejected` and `overloaded` mean that it is not committed
 * and never will be. `indeterminate` means that this node cannot know: it may already be committed,
 * or may be later.
 */
export type Outcome =
  /**
   * Committed and applied on this node. `result` is the state machine's return value for the entry.
   */
  | { readonly type: 'committed'; readonly index: LogIndex; readonly result: unknown }
  | { readonly type: 'notLeader'; readonly leader: NodeId | null }
  | { readonly type: 'rejected'; readonly reason: string }
  | { readonly type: 'indeterminate'; readonly reason: string }
  | { readonly type: 'overloaded' };

/** A point in the log at which a read is linearizable. */
export interface ReadPoint {
  /** Already applied on this node when the promise resolves. */
  readonly index: LogIndex;
  /** The leader's application clock (`readStamp`), read after the request was made. */
  readonly stamp: number;
}
