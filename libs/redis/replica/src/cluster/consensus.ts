import type { NodeId, RaftNode } from '@kiwi/raft-core';
import { Suspension } from '../waiting/suspension.ts';

/** What the parts of a replica know of its Raft node: the leader, and whether it accepts writes. */
export class Consensus {
  /** The id of this node. */
  readonly node: NodeId;
  /** The leader known to this node. */
  leader: NodeId | null = null;
  /** Why writes are rejected: this node's disk does not accept them. Null when it does. */
  suspension: Suspension | null = null;
  /** Whether there are no other members, so that batches cost no messages. */
  isAlone = true;
  /** Whether the replica has stopped accepting operations. */
  isStopped = false;
  /** Counts the signs of busy members that this node waits for. */
  busySigns = 0;
  #raft: RaftNode | null = null;

  constructor(node: NodeId) {
    this.node = node;
  }

  /** Connects the Raft node, before it starts. */
  connect(raft: RaftNode): void {
    this.#raft = raft;
    raft.on('membership', ({ membership }) => (this.isAlone = membership.members.length <= 1));
    raft.on('suspended', ({ error }) => (this.suspension = new Suspension(error)));
    raft.on('peerBusy', () => this.busySigns++);
    raft.on('resumed', () => (this.suspension = null));
  }

  get isLeader(): boolean {
    return this.leader === this.node;
  }

  /** @throws Error before the replica was started */
  get raft(): RaftNode {
    if (this.#raft === null) throw new Error('the replica was not started');
    return this.#raft;
  }

  /** Memory used by the newest entries of the log, in bytes. */
  get logMemoryBytes(): number {
    return this.#raft?.logMemoryBytes ?? 0;
  }
}
