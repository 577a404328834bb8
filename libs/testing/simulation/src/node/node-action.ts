import type { RaftEvent } from '@kiwi/raft-core';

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
