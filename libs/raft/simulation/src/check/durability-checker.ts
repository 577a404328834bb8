import type { LogIndex, NodeId, RaftMessage, Term } from '@kiwi/raft-core';
import type { CommittedLog } from './committed-log.ts';
import { voteOf } from './observed-node.ts';
import type { ObservedNode } from './observed-node.ts';
import { violated } from './violation-error.ts';

/**
 * Whatever a message promises must be on disk when the message leaves (Raft paper, figure 2:
 * "updated on stable storage before responding"). This checks the disk itself, not the ticket on
 * the message, so it also finds a ticket that names the wrong write.
 */
export class DurabilityChecker {
  /** The node that leads this term now, if any. */
  readonly #presentLeader: (term: Term) => ObservedNode | null;

  readonly #committed: CommittedLog;

  constructor(committed: CommittedLog, presentLeader: (term: Term) => ObservedNode | null) {
    this.#committed = committed;
    this.#presentLeader = presentLeader;
  }

  /** Call when a message leaves its node. */
  leaving(node: ObservedNode, to: NodeId, message: RaftMessage): void {
    const { type, term } = message;
    // Pre-votes refer to a term that no node has entered yet.
    if (type === 'preVote' || type === 'preVoteResponse') return;
    const durable = node.disk.durableHardState;
    // If the disk has a later term, the promise is void: the node cannot act in this term again.
    if (durable.term > term) return;
    if (durable.term < term && !(promisesNothing(message) && node.isDiskSlow === true)) {
      violated(
        'durable-before-send',
        `${node.id} sends ${type} of term ${term} with term ${durable.term} on its disk`,
      );
    }
    if (type === 'vote' && voteOf(durable) !== node.id) {
      violated('durable-before-send', `${node.id} campaigns, its own vote is not on its disk`);
    }
    if (type === 'voteResponse' && message.granted && voteOf(durable) !== to) {
      violated('durable-before-send', `${node.id} grants ${to} a vote that is not on its disk`);
    }
    if (type === 'appendResponse' && message.success)
      this.#acknowledging(node, term, message.index);
  }

  /**
   * An acknowledgement up to `index` requires that these entries are on disk and equal to the
   * leader's.
   */
  #acknowledging(node: ObservedNode, term: Term, index: LogIndex): void {
    const { durableLog } = node.disk;
    if (durableLog.lastIndex < index) {
      violated(
        'durable-before-send',
        `${node.id} acknowledges ${index}, its disk ends at ${durableLog.lastIndex}`,
      );
    }
    const leader = this.#presentLeader(term);
    if (leader === null || index === 0) return;
    if (
      this.#committed.termIn(leader.disk.log, index) !== this.#committed.termIn(durableLog, index)
    ) {
      violated(
        'log-matching',
        `${node.id} acknowledges ${index} to ${leader.id}, but they differ there`,
      );
    }
  }
}

/** Such a message holds no vote and acknowledges no entry, so a slow disk need not delay it. */
function promisesNothing(message: RaftMessage): boolean {
  if (message.type === 'appendResponse') return !message.success || message.index === 0;
  return message.type === 'heartbeatResponse' || message.type === 'readIndex';
}
