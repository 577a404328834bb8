import type { RaftEvent } from '@kiwi/raft-core';
import type { NodeAction } from '../node/node-action.ts';

/** What can be scheduled in a cluster. */
export type WorldAction =
  /** This action belongs to one run of a node's process. */
  | {
      readonly type: 'node';
      readonly node: number;
      readonly incarnation: number;
      readonly action: NodeAction;
    }
  /** From the network, for whichever run of the node is current by then. */
  | { readonly type: 'event'; readonly node: number; readonly event: RaftEvent }
  | { readonly type: 'call'; readonly run: () => void };
