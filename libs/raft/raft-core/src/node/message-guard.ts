import { decodeMembership } from '../core/membership/membership-codec.ts';
import { isFromLeader } from '../core/messages.ts';
import type { AppendRequest, RaftMessage } from '../core/messages.ts';
import type { RaftCore } from '../core/raft-core.ts';
import type { NodeId, Term } from '../core/types.ts';
import { messageOf } from '../errors.ts';
import type { Clock } from '../ports/clock.ts';

/**
 * Each election raises the term by one. A node that was away for years has missed fewer elections
 * than this.
 */
const missedTermsMax = 1_000_000;
/** The limit for a node without a log, which cannot know how old its cluster is. */
const firstTermMax = 2 ** 50;

export const notAMember = 'its sender is not a member';

export interface MessageGuardOptions {
  readonly core: RaftCore;
  readonly clock: Clock;
  /** A leader that was silent for this long may have been replaced. */
  readonly leaderSilenceMaxMs: number;
}

/**
 * Checks messages before the core sees them. The core trusts its peers: a contradiction stops the
 * node, and a term is stored for good. So a message that no correct member sends is dropped here.
 * One faulty node must not stop the others.
 */
export class MessageGuard {
  readonly #core: RaftCore;
  readonly #clock: Clock;
  readonly #leaderSilenceMaxMs: number;
  #leaderHeardMs = Number.NEGATIVE_INFINITY;

  constructor({ core, clock, leaderSilenceMaxMs }: MessageGuardOptions) {
    this.#core = core;
    this.#clock = clock;
    this.#leaderSilenceMaxMs = leaderSilenceMaxMs;
  }

  /**
   * Whether messages of this node count. A node that follows a leader knows the members, so it
   * ignores all others. Without a leader it may have missed changes of the membership, and listens
   * to everybody.
   */
  listensTo(peer: NodeId): boolean {
    const { membership, leader } = this.#core;
    if (peer === leader || membership.members.some(({ id }) => id === peer)) return true;
    const { outgoing, leaving = [] } = membership;
    if (outgoing.includes(peer) || leaving.some(({ id }) => id === peer)) return true;
    return !this.#hearsLeader();
  }

  /** Why a message must be dropped, or null. */
  objectionTo(from: NodeId, message: RaftMessage): string | null {
    const { term, leader } = this.#core;
    if (!this.listensTo(from)) return notAMember;
    if (!isCount(message.term) || message.term > this.#termMax) {
      return `its term is ${message.term}, this node's is ${term}`;
    }
    if (isFromLeader(message) && message.term >= term) {
      const isRival = message.term === term && leader !== null && leader !== from;
      if (isRival) return `its sender claims to lead in term ${term}, in which ${leader} leads`;
      this.#leaderHeardMs = this.#clock.now();
    }
    return this.#contradiction(message);
  }

  get #termMax(): Term {
    const { term, lastIndex } = this.#core;
    return lastIndex === 0 ? firstTermMax : term + missedTermsMax;
  }

  #hearsLeader(): boolean {
    const { role, leader } = this.#core;
    if (role === 'leader') return true;
    return leader !== null && this.#clock.now() - this.#leaderHeardMs < this.#leaderSilenceMaxMs;
  }

  /** What in the message contradicts itself or the log. */
  #contradiction(message: RaftMessage): string | null {
    if (message.type === 'append') return this.#contradictionInEntries(message);
    if (message.type === 'appendResponse') {
      const { success, index, hintIndex } = message;
      // A leader sends entries before it stores them, so after a restart it may lack some.
      const isLeading = this.#core.role === 'leader' && message.term === this.#core.term;
      const indexMax = success && isLeading ? this.#core.lastIndex : Number.MAX_SAFE_INTEGER;
      const highest = Math.max(index, hintIndex);
      if (isCount(index) && isCount(hintIndex) && highest <= indexMax) return null;
      return `it acknowledges entry ${highest}, the log ends with ${this.#core.lastIndex}`;
    }
    if (message.type === 'snapshot') {
      const { index, term, membership } = message.snapshot;
      const isPossible = isCount(index) && isCount(membership.index) && term <= message.term;
      if (!isPossible) return `it has a snapshot of entry ${index}, term ${term}`;
      return unreadableMembership(membership.data);
    }
    return null;
  }

  #contradictionInEntries(request: AppendRequest): string | null {
    const { term, prevLogIndex, commitIndex, syncedIndex = 0 } = request;
    if (!isCount(prevLogIndex) || !isCount(commitIndex) || !isCount(syncedIndex))
      return 'it has no valid position';
    let lastIndex = prevLogIndex;
    let lastTerm = request.prevLogTerm;
    for (const entry of request.entries) {
      const follows = entry.index === lastIndex + 1 && entry.term >= lastTerm && entry.term <= term;
      if (!follows) return `entry ${entry.index} does not follow entry ${lastIndex}`;
      const fault = entry.kind === 'membership' ? unreadableMembership(entry.data) : null;
      if (fault !== null) return fault;
      lastIndex = entry.index;
      lastTerm = entry.term;
    }
    return null;
  }
}

const isCount = (value: number): boolean => Number.isSafeInteger(value) && value >= 0;

function unreadableMembership(data: Uint8Array): string | null {
  try {
    decodeMembership(data);
    return null;
  } catch (error) {
    return messageOf(error);
  }
}
