import type { HardState, NodeId, RaftMessage, Term } from '@kiwi/raft-core';
import type { CommittedLog } from './committed-log.ts';
import { voteOf } from './observed-node.ts';
import type { ObservedNode } from './observed-node.ts';
import { violated } from './violation-error.ts';

type VoteResponse = Extract<RaftMessage, { type: 'voteResponse' }>;

interface Office {
  readonly id: NodeId;
  readonly incarnation: number;
}

/** The last observed state of a node, for comparison with the next step. */
interface Seen {
  incarnation: number;
  term: Term;
  /** The term in which it leads; -1 if it does not lead. */
  leads: Term;
  writtenTerm: Term;
  writtenVote: NodeId | null;
}

/** Checks election safety and leader completeness, and that terms and votes never go back. */
export class ElectionChecker {
  readonly #leaders = new Map<Term, Office>();
  readonly #seen: Seen[] = [];
  readonly #committed: CommittedLog;

  constructor(committed: CommittedLog) {
    this.#committed = committed;
  }

  /** The leader of that term; null if there is none so far. */
  readonly leaderOf = (term: Term): NodeId | null => this.#leaders.get(term)?.id ?? null;

  /** Number of terms that had a leader. */
  get leaderCount(): number {
    return this.#leaders.size;
  }

  /**
   * Call after each step of a core. Returns whether the node already led its current term before
   * the step.
   */
  stepped(node: ObservedNode): boolean {
    const { term } = node;
    const seen = this.#recall(node);
    if (term < seen.term) {
      violated('term-monotonic', `${node.id} went from term ${seen.term} to ${term}`);
    }
    const leads = node.role === 'leader' ? term : -1;
    const wasLeader = leads !== -1 && seen.leads === leads;
    seen.term = term;
    seen.leads = leads;
    if (leads !== -1 && !wasLeader) this.#elected(node, leads);
    return wasLeader;
  }

  /** Call when a node starts from its disk. */
  restored(node: ObservedNode): void {
    const durable = node.disk.durableHardState;
    this.#seen[node.position] = {
      incarnation: node.incarnation,
      term: durable.term,
      leads: -1,
      writtenTerm: durable.term,
      writtenVote: voteOf(durable),
    };
  }

  /** Call when a hard state is passed to the disk. */
  writing(node: ObservedNode, hardState: HardState): void {
    const seen = this.#recall(node);
    if (hardState.term < seen.writtenTerm) {
      violated(
        'term-monotonic',
        `${node.id} writes term ${hardState.term} over ${seen.writtenTerm}`,
      );
    }
    const sameTerm = hardState.term === seen.writtenTerm;
    if (sameTerm && seen.writtenVote !== null && voteOf(hardState) !== seen.writtenVote) {
      violated(
        'vote-changed',
        `${node.id} in term ${hardState.term}: ${seen.writtenVote}, then ${hardState.votedFor}`,
      );
    }
    seen.writtenTerm = hardState.term;
    seen.writtenVote = voteOf(hardState);
  }

  /**
   * Call when a vote response leaves its node. A node may only vote for a log that is at least as
   * up to date as its own (Raft paper, section 5.4.1). The check runs while the term has no leader:
   * until then, neither log can have changed since the vote.
   */
  voting(voter: ObservedNode, candidate: ObservedNode | null, message: VoteResponse): void {
    const { term, granted } = message;
    if (!granted) return;
    if (candidate === null || this.#leaders.has(term)) return;
    if (!candidate.running || candidate.role !== 'candidate' || candidate.term !== term) return;
    if (voter.term !== term) return;
    const own = voter.disk.log;
    const other = candidate.disk.log;
    const ownTerm = own.lastTerm;
    const otherTerm = other.lastTerm;
    if (otherTerm < ownTerm || (otherTerm === ownTerm && other.lastIndex < own.lastIndex)) {
      violated(
        'vote-up-to-date',
        `${voter.id} with ${own.lastIndex}@${ownTerm} votes for ${candidate.id} with ${other.lastIndex}@${otherTerm}`,
      );
    }
  }

  #elected(node: ObservedNode, term: Term): void {
    const other = this.#leaders.get(term);
    if (other !== undefined) {
      violated('election-safety', `${node.id} and ${other.id} both lead term ${term}`);
    }
    this.#leaders.set(term, { id: node.id, incarnation: node.incarnation });
    const needed = this.#committed.lastIndexBefore(term);
    const wanted = this.#committed.entry(needed);
    if (wanted !== null && this.#committed.termIn(node.disk.log, needed) !== wanted.term) {
      violated('leader-completeness', `${node.id} leads term ${term} without entry ${needed}`);
    }
  }

  #recall(node: ObservedNode): Seen {
    const seen = this.#seen[node.position];
    if (seen === undefined || seen.incarnation !== node.incarnation) {
      throw new Error(`node ${node.id} was not announced to the checker`);
    }
    return seen;
  }
}

/**
 * Checks leases (Raft thesis, section 6.4.1): no node may hold a lease while another leads a later
 * term. Nodes do not know the true time, but the simulation does.
 */
export class LeaseChecker {
  readonly #nodes: readonly ObservedNode[];

  constructor(nodes: readonly ObservedNode[]) {
    this.#nodes = nodes;
  }

  /** Call after each step of a core, which may have won an election or extended its lease. */
  stepped(node: ObservedNode): void {
    if (node.role !== 'leader') return;
    for (const other of this.#nodes) {
      if (other === node || !other.running || other.role !== 'leader') continue;
      const [older, newer] = other.term < node.term ? [other, node] : [node, other];
      if (older.term < newer.term && older.holdsLease) {
        const text = `${older.id} holds a lease of term ${older.term}, ${newer.id} leads ${newer.term}`;
        violated('lease-unique', text);
      }
    }
  }
}
