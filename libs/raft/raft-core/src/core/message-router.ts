import { invariant } from '../errors.ts';
import type { CoreState } from './core-state.ts';
import { findingOf } from './directories/directory-checks.ts';
import type { DirectoryTracker } from './directories/directory-tracker.ts';
import type { Forks } from './histories/forks.ts';
import type { Greetings } from './histories/greetings.ts';
import { isUncounted } from './membership/directory-records.ts';
import type { Election } from './election.ts';
import type { ForwardedReads } from './forwarded-reads.ts';
import type { Heartbeats } from './heartbeats.ts';
import type { LeaderReads } from './leader-reads.ts';
import type { LogReceiver } from './log-receiver.ts';
import { isAnswer, isFromLeader, isSupport } from './messages.ts';
import type { RaftMessage } from './messages.ts';
import { answerOutdated } from './outdated-requests.ts';
import type { Replication } from './replication.ts';
import type { SnapshotReceiver } from './snapshot-receiver.ts';
import type { LogIndex, NodeId, Term } from './types.ts';

/** The parts of a core that handle messages. */
interface Parts {
  readonly election: Election;
  readonly directoryTracker: DirectoryTracker;
  readonly forks: Forks;
  readonly greetings: Greetings;
  readonly logReceiver: LogReceiver;
  readonly snapshotReceiver: SnapshotReceiver;
  readonly replication: Replication;
  readonly heartbeats: Heartbeats;
  readonly leaderReads: LeaderReads;
  readonly forwardedReads: ForwardedReads;
  becomeFollower(term: Term, leader: NodeId | null): void;
}

/** Applies the rules about terms to each message, and passes it to the part that handles it. */
export class MessageRouter {
  readonly #state: CoreState;
  readonly #parts: Parts;

  constructor(state: CoreState, parts: Parts) {
    this.#state = state;
    this.#parts = parts;
  }

  receive(from: NodeId, message: RaftMessage): void {
    if (!this.#admits(from, message)) return;
    const counts =
      !isSupport(message) || !isUncounted(this.#state.membership, from, message.directory);
    switch (message.type) {
      case 'preVote':
        this.#parts.greetings.answer(from, message);
        return this.#parts.election.handlePreVote(from, message);
      case 'vote':
        return this.#parts.election.handleVote(from, message);
      case 'preVoteResponse':
        // A pre-vote is granted in the term that the candidate would enter. No node has entered it
        // yet.
        if (!message.granted) break;
        if (counts) this.#parts.election.handlePreVoteResponse(from, message);
        return;
      default:
        break;
    }
    if (this.#isFromOutsider(from, message)) return;
    if (message.term > this.#state.term) {
      this.#parts.becomeFollower(message.term, isFromLeader(message) ? from : null);
    } else if (message.term < this.#state.term) {
      return answerOutdated(this.#state, from, message);
    }
    if (counts) this.#receiveCurrent(from, message);
    else if (isAnswer(message)) this.#parts.replication.handleReplacement(from, message);
    else answerOutdated(this.#state, from, message);
  }

  /** Compares a message with this node's directory. Returns whether it may be handled. */
  #admits(from: NodeId, message: RaftMessage): boolean {
    const state = this.#state;
    const finding = findingOf(state, message);
    if (finding?.type === 'fork') this.#separateFrom(from, finding.index, isFromLeader(message));
    if (this.#parts.forks.has(from)) return false;
    if (state.config.ownDirectory !== undefined)
      this.#parts.directoryTracker.noteMessage(from, message);
    if (finding === null) {
      if ('expects' in message) this.#parts.election.peerKnows(from, message.expects);
      return true;
    }
    if (finding.type === 'lateJoiner') {
      if (state.awaitLog(finding.index)) this.#parts.becomeFollower(state.term, state.leader);
      return true;
    }
    if (finding.type === 'oldCopy') {
      state.isOldCopy = true;
      this.#forgetLeader();
    }
    if (finding.type !== 'fork') state.notify({ ...finding, peer: from });
    return false;
  }

  /** Each side goes on without the other, so only the one with a quorum has a leader. */
  #separateFrom(peer: NodeId, index: LogIndex, isLeader: boolean): void {
    const { forks, replication, election } = this.#parts;
    if (!forks.has(peer)) replication.beginAnew(peer);
    forks.add(peer, index);
    const wasLeader = peer === this.#state.leader;
    if (wasLeader || (isLeader && election.isLeaderSilent)) this.#forgetLeader();
    this.#state.notify({ type: 'fork', peer, index, isLeader: isLeader || wasLeader });
  }

  #forgetLeader(): void {
    this.#parts.becomeFollower(this.#state.term, null);
    this.#parts.forwardedReads.fail();
  }

  /**
   * An answer to a leader from a node that is not (or no longer) a member. Its higher term must not
   * depose the leader.
   */
  #isFromOutsider(from: NodeId, message: RaftMessage): boolean {
    const { role } = this.#state;
    return (
      role === 'leader' && isAnswer(message) && this.#parts.replication.progress(from) === undefined
    );
  }

  /** Handles a message of the current term. */
  #receiveCurrent(from: NodeId, message: RaftMessage): void {
    const state = this.#state;
    const progress = this.#parts.replication.progress(from);
    if (progress !== undefined) progress.lastContact = state.now;
    switch (message.type) {
      case 'append':
        this.#hearLeader(from);
        this.#parts.logReceiver.handleAppend(from, message);
        break;
      case 'heartbeat':
        this.#hearLeader(from);
        this.#parts.logReceiver.handleHeartbeat(from, message);
        break;
      case 'snapshot':
        this.#hearLeader(from);
        this.#parts.snapshotReceiver.handleSnapshot(from, message);
        break;
      case 'snapshotResponse':
        this.#parts.replication.handleSnapshotResponse(from, message);
        break;
      case 'appendResponse':
        this.#parts.replication.handleAppendResponse(from, message);
        break;
      case 'heartbeatResponse':
        this.#parts.heartbeats.answered(from, message);
        break;
      case 'voteResponse':
        this.#parts.election.handleVoteResponse(from, message);
        break;
      case 'readIndex':
        if (state.role === 'leader') {
          this.#parts.replication.peerAwaits(from);
          this.#parts.leaderReads.addRemote(from, message.id);
        } else answerOutdated(this.#state, from, message);
        break;
      case 'readIndexResponse':
        this.#parts.forwardedReads.handleResponse(from, message);
        break;
      case 'timeoutNow':
        this.#parts.election.campaignForTransfer();
        break;
      case 'preVote':
      case 'preVoteResponse':
      case 'vote':
        break; // Handled before, or a refusal that only contains its term.
    }
  }

  #hearLeader(from: NodeId): void {
    const { role, leader, passiveRole, term } = this.#state;
    invariant(role !== 'leader', `${from} claims to lead in this leader's own term`);
    invariant(leader === null || leader === from, `${leader} and ${from} lead in one term`);
    if (role !== passiveRole) this.#parts.becomeFollower(term, from);
    this.#state.setLeader(from);
    this.#parts.election.leaderHeard();
  }
}
